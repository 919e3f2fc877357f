import { assert, assertEquals } from "@std/assert";
import {
  type Guest,
  type GuestHost,
  Unsupported,
} from "../../../lib/tools/process/guest.ts";
import type { ProcessOptions } from "../../../lib/tools/process/machine.ts";
import { VirtualProcess } from "../../../lib/tools/process/virtual_process.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";

function start(
  guestOf: (host: GuestHost) => Partial<Guest>,
  options: Partial<ProcessOptions> = {},
) {
  const time = new VirtualTime();
  const idle = { write() {}, endInput() {}, run: () => Infinity, kill() {} };
  const usage = () => ({ bytes: 0, threads: 1, files: 0 });
  const process = new VirtualProcess({ file: "", onLine() {}, ...options }, {
    time,
    guests: {
      create: (_, host) => ({ ...idle, usage, ...guestOf(host) }),
      close() {},
    },
    seed: 1,
    startMs: 0,
    index: 0,
    busyMs: 5,
  });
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
  const [, text] = await computing({ slices: 5 }, { isStalled: () => true });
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
