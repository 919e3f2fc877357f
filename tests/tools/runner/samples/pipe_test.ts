import { assertEquals, assertRejects } from "@std/assert";
import {
  type Machine,
  MachineError,
  type NodeProcess,
  type ProcessOptions,
} from "../../../../lib/tools/process/machine.ts";
import { VirtualTime } from "../../../../lib/tools/process/virtual_time.ts";
import {
  pipeSample,
  type Piping,
} from "../../../../lib/tools/runner/samples/pipe.ts";
import { runWorkloadSamples } from "../../../../lib/tools/runner/samples/workload_samples.ts";
import type { TestOptions } from "../../../../lib/tools/runner/options.ts";
import { optionsOf } from "../../../support/runner/records.ts";

const SAMPLE = { name: "s", input: ["a", "b"], expected: ["x"], timeoutMs: 50 };
const EXIT = { code: 0, signal: null };
type Act = (program: Required<ProcessOptions>) => void;

/** Returns a machine whose processes act 2 ms after their start. */
function machineWith(act: Act, changes: object = {}) {
  const time = new VirtualTime();
  const calls: string[] = [];
  const start: Machine["start"] = (options) => {
    calls.push(options.isPiped ? "piped" : "open");
    time.sleep(2).then(() => act(options as Required<ProcessOptions>));
    return Promise.resolve({
      log: ["log"],
      unfinished: "",
      send: (line: string) => calls.push(line),
      endInput: () => calls.push("eof"),
      stop: () => calls.push("stop"),
      ...changes,
    } as unknown as NodeProcess);
  };
  return { time, start, close() {}, calls };
}

function pipe(
  machine: Machine,
  changes: Partial<Piping> = {},
  signal = new AbortController().signal,
) {
  return pipeSample(
    { ...SAMPLE, args: [], ...changes },
    { file: "a.out" },
    machine,
    signal,
  );
}

Deno.test("a piped program's output ends with its unfinished line, and without blank lines", async () => {
  const prints: Act = ({ onLine, onExit }) => {
    for (const line of ["", "x", " "]) onLine(line);
    onExit(EXIT);
  };
  const machine = machineWith(prints);
  await machine.time.sleep(7);
  assertEquals(await pipe(machine), {
    exit: EXIT,
    isCut: false,
    lines: ["", "x"],
    log: ["log"],
    ms: 2,
  });
  assertEquals(machine.calls, ["piped", "a", "b", "eof", "stop"]);
  assertEquals((await pipe(machineWith(prints, { unfinished: "y" }))).lines, [
    "",
    "x",
    " ",
    "y",
  ]);
});

Deno.test("a program is ended after 1,000 extra lines, or after the expected ones if its stdin stays open", async () => {
  const floods: Act = ({ onLine }) => {
    for (let i = 0; i < 2000; i++) onLine("");
  };
  const { lines, isCut, ms } = await pipe(machineWith(floods));
  assertEquals([lines.length, isCut, ms], [1003, true, 2]);
  const machine = machineWith(floods);
  assertEquals((await pipe(machine, { staysOpen: true })).lines, [""]);
  assertEquals(machine.calls, ["open", "a", "b", "stop"]);
});

Deno.test("a program is ended at the timeout, or as soon as it loops", async () => {
  assertEquals((await pipe(machineWith(() => {}))).ms, 50);
  assertEquals((await pipe(machineWith(({ onLoop }) => onLoop()))).ms, 2);
});

Deno.test("a refusal of virtual time counts only if lines are missing", async () => {
  const unsupported = async (act: Act) =>
    (await pipe(machineWith(act, { needed: { name: "io_setup" } })))
      .unsupported;
  assertEquals(
    await unsupported(() => {}),
    "needs io_setup, which virtual time doesn't have. Test it in real time, which is the default of gyre test",
  );
  assertEquals(await unsupported(({ onLine }) => onLine("x")), undefined);
  assertEquals(
    await unsupported(({ onUnsupported }) => onUnsupported("forks")),
    "forks",
  );
});

Deno.test("a failed start and an interruption reject", async () => {
  const broken = {
    ...machineWith(() => {}),
    start: () => Promise.reject(new Error("no")),
  };
  await assertRejects(
    () => pipe(broken),
    MachineError,
    "a.out can't be started: no",
  );
  const controller = new AbortController();
  const machine = machineWith(() => controller.abort(new Error("stop")));
  await assertRejects(
    () => pipe(machine, {}, controller.signal),
    Error,
    "stop",
  );
  await assertRejects(
    () => pipe(machine, {}, controller.signal),
    Error,
    "stop",
  );
  assertEquals([machine.calls.length, machine.time.nowUs()], [5, 2000]);
});

Deno.test("a workload's samples have their own logs, and run once in a search", async () => {
  const run = async (changes: Partial<TestOptions>) => {
    const logs = new Set<string>();
    const machine = machineWith(({ onLine, onExit, logFile }) => {
      logs.add(String(logFile).replace("\\", "/"));
      onLine("x");
      onExit(EXIT);
    });
    const [result] = await runWorkloadSamples(
      [SAMPLE],
      optionsOf("1", changes),
      { machine, logDirectory: "logs" },
      new AbortController().signal,
    );
    assertEquals([...logs], ["logs/sample-1.log"]);
    return result?.runs;
  };
  const pace = { busyMs: 1, interleaves: false };
  assertEquals(
    [
      await run({}),
      await run({ pace }),
      await run({ pace, script: { requests: [], faults: [] } }),
    ],
    [20, 2, 1],
  );
});

Deno.test("a piped program's output names its fatal error, or else that of a thread", async () => {
  const traceback = [
    "Traceback (most recent call last):",
    '  File "a.py", line 7, in handle',
    "KeyError: 'b'",
  ];
  const errorOf = async (log: string[], code: number) => {
    const machine = machineWith(({ onLog, onExit }) => {
      for (const line of log) onLog(line);
      onExit({ code, signal: null });
    });
    return (await pipe(machine)).error;
  };
  const inThread = ["Exception in thread Thread-1:", ...traceback];
  assertEquals(await errorOf(traceback, 1), "KeyError: 'b' (a.py:7)");
  assertEquals(await errorOf(inThread, 0), "KeyError: 'b' (a.py:7)");
  assertEquals(await errorOf(traceback, 0), undefined);
});
