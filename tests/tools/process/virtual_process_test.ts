import { assert, assertEquals } from "@std/assert";
import { setImmediate } from "node:timers/promises";
import {
  EndlessLoop,
  type Guest,
  type GuestHost,
  IN_REAL_TIME,
  Unsupported,
} from "../../../lib/tools/process/guest.ts";
import { LockExperiment } from "../../../lib/tools/process/lock_experiment.ts";
import { LOOK_FOR_LOOP } from "../../../lib/tools/process/loop_watch.ts";
import type { ProcessOptions } from "../../../lib/tools/process/machine.ts";
import {
  MAX_OUTPUT,
  PIECES_PER_INPUT,
  SUSPECT_OUTPUT,
} from "../../../lib/tools/process/output_watch.ts";
import { VirtualProcess } from "../../../lib/tools/process/virtual_process.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import { Random } from "../../../lib/util/random.ts";
import { stopClock } from "../../support/stopped_clock.ts";

function start(
  guestOf: (host: GuestHost) => Partial<Guest>,
  options: Partial<ProcessOptions> = {},
  experiment?: LockExperiment,
) {
  const time = new VirtualTime();
  const idle = { write() {}, endInput() {}, run: () => Infinity, kill() {} };
  const usage = () => ({ bytes: 0, threads: 1, files: 0 });
  const process = new VirtualProcess(
    { file: "", onLine() {}, ...options },
    {
      time,
      guests: {
        create: (_, host) => ({ ...idle, usage, ...guestOf(host) }),
        close() {},
      },
      seed: 1,
      startMs: 0,
      index: 0,
      processId: 1,
      variant: { generation: 0, number: 0, interleaves: false },
      busyMs: 5,
      experiment,
    },
  );
  return { time, process };
}

Deno.test("virtual time lets long chains of promises settle before the next event", async () => {
  const time = new VirtualTime();
  time.schedule(2000, () => {});
  await time.sleep(1);
  for (let i = 0; i < 1000; i++) await undefined;
  assertEquals(time.nowUs(), 1000);
  await time.sleep(3_600_000);
  assertEquals(time.nowUs(), 3_600_001_000);
});

Deno.test("a busy node gets the lines that arrived meanwhile together, in order", async () => {
  const reads: string[] = [];
  const { time, process } = start(() => ({
    write: (bytes) => reads.push(new TextDecoder().decode(bytes)),
  }));
  const lines = Array.from({ length: 100 }, (_, i) => `${i}`);
  for (const line of lines) {
    process.send(line);
    await time.sleep(1);
  }
  await time.sleep(1000);
  assertEquals(reads.join(""), `${lines.join("\n")}\n`);
  assert(reads.length > 5 && reads.length < 50, `${reads.length} reads`);
});

Deno.test("a node that never waits lets time pass, and gets fewer calls while it is silent", async () => {
  const slices: number[] = [];
  const { time, process } = start((host) => ({
    run(calls) {
      if (slices.push(calls) === 6) host.output(Uint8Array.of(10));
      return undefined;
    },
  }));
  await time.sleep(10);
  await process.stop();
  assertEquals(slices.slice(0, 8), [256, 128, 64, 32, 16, 16, 256, 128]);
});

Deno.test("a guest that does something unsupported is killed, and its action is reported", async () => {
  const events: string[] = [];
  const { process } = start(() => ({
    run() {
      throw new Unsupported("flies", "Land it");
    },
    kill: () => events.push("killed"),
  }), { onUnsupported: (action) => events.push(action) });
  await process.exited;
  assertEquals(events, ["flies. Land it", "killed"]);
});

/** Starts a guest that gets two lines, and uses `cpuMs` of CPU time and 1 ms of virtual time in each slice. */
async function computing(
  {
    cpuMs = 1000,
    slices = 100,
    prints = (slice: number): boolean => slice === 1,
  },
  options: Partial<ProcessOptions> = {},
): Promise<string[]> {
  const events: string[] = [];
  let [slice, inputs] = [0, 0];
  const { now } = performance;
  performance.now = () => slice * 1000; // the machine is busy if that exceeds `cpuMs`
  const { time, process } = start((host) => ({
    write: () => inputs++,
    cpuMs: () => slice * cpuMs,
    askForStacks: (loops) => !events.push(`stacks ${loops}`),
    run() {
      if (inputs === 0) return Infinity;
      if (prints(++slice)) host.output(Uint8Array.of(10));
      if (slice === 2) process.send("later");
      if (slice === slices) host.exited({ code: 0, signal: null });
      return undefined;
    },
  }), { onUnsupported: (action) => events.push(action), ...options });
  process.send("poison");
  await process.exited;
  time.stop();
  performance.now = now;
  return events;
}

Deno.test("a loop with system calls ends with its stacks, and with the input that began it", async () => {
  assertEquals(await computing({}), [
    "stacks true",
    "computes for 10 s without sending a message. Its last input before that was poison. Look for a loop that never ends. If the node is only slow, test it in real time, with gyre test",
  ]);
  const [, text] = await computing(
    { slices: 5 },
    { checkForStall: () => true },
  );
  assert(/^computes for 1 s .* --stall-seconds$/.test(text!), text);
});

Deno.test("a slow start, slow replies, a busy machine and cheap polling are no endless loop", async () => {
  assertEquals(await computing({ slices: 50, prints: () => false }), []);
  assertEquals(await computing({ prints: (slice) => slice % 9 === 0 }), []);
  assertEquals(await computing({ cpuMs: 50 }), []);
  assertEquals(await computing({ cpuMs: 5, slices: 5000 }), []);
});

Deno.test("a thread that sleeps before it prints the stacks wakes beside an endless loop", async () => {
  let wakeNs = Infinity;
  const { process } = start((host) => ({
    askForStacks() {
      wakeNs = host.clock.ns + 3e6;
      return true;
    },
    run() {
      if (host.clock.ns < wakeNs) return undefined;
      host.log(new TextEncoder().encode("stacks\n"));
      host.exited({ code: 2, signal: null });
    },
  }));
  process.dumpStacks(true);
  await process.stop();
  assertEquals(process.log, ["stacks"]);
});

Deno.test("virtual time stands still while it is held, never goes back, and ends with a stop", async () => {
  const time = new VirtualTime();
  const calls: number[] = [];
  const note = () => calls.push(time.nowUs());
  await time.sleep(1);
  const release = time.hold();
  time.schedule(5, note);
  await setImmediate();
  await setImmediate();
  assertEquals(calls, []);
  release();
  await time.sleep(1);
  time.schedule(9000, note);
  time.stop();
  await setImmediate();
  assertEquals(calls, [1000]);
});

Deno.test("a node runs when its own clock reaches its timer, but not while it is paused", async () => {
  const runsMs: number[] = [];
  const { time, process } = start(({ clock }) => ({
    run() {
      runsMs.push(Math.floor(time.nowUs() / 100_000) * 100);
      return clock.ns + 1e9;
    },
  }));
  await time.sleep(1500);
  process.signal("SIGSTOP");
  await time.sleep(2000);
  process.signal("SIGCONT");
  await time.sleep(100);
  process.setClock({ rate: 2, offsetMs: 0 });
  await time.sleep(600);
  process.askProbe();
  await time.sleep(1);
  process.signal("SIGKILL");
  process.send("too late");
  await time.sleep(2000);
  assertEquals(runsMs, [0, 1000, 3500, 3600, 4100, 4200]);
  assertEquals(await process.exited, { code: null, signal: "SIGKILL" });
});

Deno.test("a node's input ends after its lines, and its exit is reported once, after its last output", async () => {
  const events: unknown[] = [];
  const exit = { code: 0, signal: null };
  const { process } = start((host) => ({
    write: (bytes) => events.push(bytes.length),
    endInput() {
      host.output(Uint8Array.of(65));
      events.push(process.unfinished);
      host.exited(exit);
    },
    owesReport: () => true,
    askForStacks: () => !events.push("stacks"),
    kill: () => events.push("killed"),
  }), {
    onLine: (line) => events.push(line),
    onExit: (exit) => events.push(exit),
    onRun: (_, hadInput) => hadInput && events.push("ran"),
  });
  process.send("a");
  process.endInput();
  await process.exited;
  process.dumpStacks();
  assertEquals(await process.stop(), exit);
  assertEquals(events, [2, "A", "ran", "killed", "A", exit]);
});

Deno.test("a node needs a refused address only until it sends a message", async () => {
  const refusal = { kind: "address", name: "a:1", isProbe: false } as const;
  const { time, process } = start((host) => {
    host.refused(refusal);
    return { write: host.output };
  });
  assertEquals(
    [
      process.needed,
      process.executables(),
      process.coverage(),
      process.usage().threads,
    ],
    [refusal, [], undefined, 1],
  );
  process.send("a");
  await time.sleep(100);
  assertEquals(process.needed, undefined);
});

Deno.test("an error of the simulation is reported like an unsupported action", async () => {
  const reportOf = async (error: Error) => {
    const actions: string[] = [];
    const run = () => {
      throw error;
    };
    const { process } = start(() => ({ run, askForStacks: run }), {
      onLoop: () => actions.push("loop"),
      onUnsupported: (action) => actions.push(action),
    });
    await process.exited;
    return actions;
  };
  assertEquals(await reportOf(new RangeError("x")), [
    `can't be simulated: RangeError: x. ${IN_REAL_TIME}`,
  ]);
  assertEquals(await reportOf(new Unsupported("flies", "")), ["flies"]);
  assertEquals(await reportOf(new EndlessLoop("spins", "")), ["loop", "spins"]);
});

Deno.test("an observer's report is awaited at the end, for at most 2 s or 400 kB, and stdout goes to the log", async () => {
  const finish = async (step: (host: GuestHost) => number | undefined) => {
    let runs = 0;
    const { process } = start((host) => ({
      owesReport: () => true,
      askForStacks: (loops) => !loops,
      run: () => (runs++, step(host)),
    }));
    await process.stop();
    return [runs, process.log.length];
  };
  assertEquals(await finish(() => undefined), [2000, 0]);
  assertEquals(
    await finish((host) => (host.output(Uint8Array.of(65, 10)), Infinity)),
    [1, 1],
  );
  assertEquals(await finish((host) => void host.log(new Uint8Array(100_000))), [
    4,
    1,
  ]);
});

Deno.test("a node that spins at the end of a test is reported with its stacks", async () => {
  const loopsAfter = async (ms: number) => {
    let loops = 0;
    const { time, process } = start((host) => ({
      write: host.output,
      askForStacks: () => true,
      run: () => void (host.clock.ns += 50e6),
    }), { onLoop: () => loops++ });
    process.send("a");
    await time.sleep(ms);
    time.stop();
    process.dumpStacks();
    return loops;
  };
  assertEquals([await loopsAfter(300), await loopsAfter(900)], [0, 1]);
});

Deno.test("the seed decides when a node starts and how long it is busy, and input doesn't delay a timer", async () => {
  const pace = new Random(1, "pace 0");
  const startUs = pace.int(2000);
  const inputUs = Math.ceil(5000 * pace.exponential());
  const timesOf = async (sendMs: number) => {
    const runs: [us: number, hadInput: boolean][] = [];
    const { time, process } = start(({ clock }) => ({
      run: () =>
        runs.length === 0 ? clock.ns + 10e6 - clock.ns % 1000 : Infinity,
    }), { onRun: (_, hadInput) => runs.push([time.nowUs(), hadInput]) });
    await time.sleep(sendMs);
    process.send("a");
    process.send("b");
    await time.sleep(100);
    return runs;
  };
  const timerUs = startUs + 10_000;
  assertEquals(await timesOf(50), [
    [startUs, false],
    [timerUs, false],
    [50_000 + inputUs, true],
  ]);
  assertEquals(await timesOf((timerUs - 1) / 1000), [
    [startUs, false],
    [timerUs, false],
    [timerUs - 1 + inputUs, true],
  ]);
});

Deno.test("a node gets all its calls again after a wait, and runs at most once in a µs", async () => {
  const slices: number[] = [];
  const timesUs: number[] = [];
  const { time, process } = start(() => ({
    run(calls) {
      timesUs.push(time.nowUs());
      return slices.push(calls) === 3 ? 0 : undefined;
    },
  }));
  await time.sleep(10);
  await process.stop();
  assertEquals(slices.slice(0, 5), [256, 128, 64, 256, 128]);
  assertEquals(timesUs.slice(0, 4).map((us) => us - timesUs[0]!), [
    0,
    1000,
    2000,
    2001,
  ]);
});

Deno.test("an experiment sees the node's name, its own random numbers, and its clock", async () => {
  const experiment = new LockExperiment({
    sites: [],
    meanMs: 1,
    action: "hold",
    place: { file: "", site: 0, stack: [] },
  });
  const { time } = start(
    (host) => {
      host.clock.ns += 7e6;
      host.experiment!.atLock({ file: "", site: 0, stack: [] }, undefined);
      assertEquals(host.random("x").int(1e9), new Random(1, "x 0").int(1e9));
      return {};
    },
    { node: "n3" },
    experiment,
  );
  await time.sleep(10);
  const random = new Random(1, "experiment 0");
  random.int(1);
  const holdMs = Math.ceil(1e6 * random.exponential()) / 1e6;
  assertEquals(experiment.record.waits, [{
    node: "n3",
    fromMs: 7,
    untilMs: 7 + holdMs,
  }]);
});

Deno.test("a loop gets few calls at a time for its stacks, and at most 5 s of real time", async () => {
  using clock = stopClock();
  const slices: number[] = [];
  const { process } = start(() => ({
    askForStacks: () => true,
    run: (calls) => void (slices.push(calls), clock.skip(2500)),
  }));
  process.dumpStacks(true);
  await process.stop();
  assertEquals(slices, [16, 16, 16]);
});

Deno.test("a loop that nobody has noticed gets at most 10 s of CPU time for its stacks, however busy the machine", async () => {
  using clock = stopClock();
  let slices = 0;
  const { process } = start(() => ({
    askForStacks: () => true,
    cpuMs: () => 60_000 + 4000 * slices,
    run: () => void (slices++, clock.skip(60_000)),
  }));
  process.dumpStacks();
  await process.stop();
  assertEquals(slices, 3);
});

Deno.test("virtual time goes on after it has run out of events", async () => {
  const time = new VirtualTime();
  await time.sleep(1);
  await setImmediate();
  await setImmediate();
  await time.sleep(1);
  assertEquals(time.nowUs(), 2000);
});

interface Printer {
  /** The output of each slice. */
  output: Uint8Array;
  waits?: boolean;
  isIgnored?: boolean;
  inputLines?: number;
}

/** Runs a guest that prints in each slice for 1 s. Returns its number of slices, and the reason for its end. */
async function print(
  { output, waits, isIgnored = false, inputLines = 0 }: Printer,
) {
  let slices = 0;
  let ending: string | undefined;
  const { time, process } = start((host) => {
    let hasInput = inputLines === 0;
    return {
      write: () => hasInput = true,
      run() {
        if (!hasInput) return Infinity;
        slices++;
        host.output(output);
        return waits ? host.clock.ns + 1e6 : undefined;
      },
    };
  }, {
    isIgnored: () => isIgnored,
    onUnsupported: (action) => ending = action,
  });
  for (let line = 0; line < inputLines; line++) process.send("");
  await time.sleep(1000);
  await process.stop();
  return { slices, ending };
}

const LINES = new Uint8Array(MAX_OUTPUT.pieces / 500).fill(10);

Deno.test("a guest that prints without end and without waiting is given up", async () => {
  assertEquals(await print({ output: LINES }), {
    slices: 501,
    ending: `prints 150,000 times to stdout without waiting. ${LOOK_FOR_LOOP}`,
  });
  assertEquals(await print({ output: new Uint8Array(MAX_OUTPUT.bytes / 8) }), {
    slices: 9,
    ending: `prints 128 MB to stdout without waiting. ${LOOK_FOR_LOOP}`,
  });
});

Deno.test("a guest may print a lot if it waits in between, or has much input", async () => {
  const inputLines = 1000 * LINES.length / PIECES_PER_INPUT;
  for (const excuse of [{ waits: true }, { inputLines }]) {
    const { slices, ending } = await print({ output: LINES, ...excuse });
    assertEquals([slices > 900, ending], [true, undefined]);
  }
});

Deno.test("an ignored guest that prints without end runs no further, but the test goes on", async () => {
  const outputs = [
    new Uint8Array(SUSPECT_OUTPUT.pieces / 10).fill(10),
    new Uint8Array(SUSPECT_OUTPUT.bytes / 10),
  ];
  for (const output of outputs) {
    for (const waits of [false, true]) {
      const outcome = await print({ output, waits, isIgnored: true });
      assertEquals(outcome, { slices: 11, ending: undefined });
    }
  }
});

Deno.test("a guest's stacks end soon if it goes on printing to stdout", () => {
  let slices = 0;
  const { process } = start((host) => ({
    askForStacks: () => true,
    run() {
      slices++;
      host.output(new Uint8Array(100_000));
      return undefined;
    },
  }));
  process.dumpStacks();
  assertEquals(slices, 4);
  process.stop();
});
