/** The way in which the processes of a repeat are started, and asked for their reports. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import type { Runtime } from "../../../lib/tools/languages/runtime.ts";
import { all } from "../../../lib/tools/languages/runtimes.ts";
import type {
  Machine,
  ProcessOptions,
} from "../../../lib/tools/process/machine.ts";
import type { TestOptions } from "../../../lib/tools/runner/options.ts";
import { listObservableRuntimes } from "../../../lib/tools/source_lines/observable.ts";
import {
  Observation,
  type ObserverOptions,
} from "../../../lib/tools/source_lines/observed_run.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";

const root = temporaryFolder();
const GO_DUMP = ["goroutine 1 [select]:", "main.main()", "\t/p/main.go:5 +0x1"];

const RUNTIME = {
  name: "Fake",
  observer: {
    signal: "SIGQUIT",
    install: () => (env: object) => ({ ...env, LOADED: "yes" }),
    wrap: () => ({ bin: "wrapper", args: ["node"] }),
    translate: (report: object) => ({ ...report, files: ["translated"] }),
  },
} as unknown as Runtime;

/** Starts a fake process for n0. `events` lists what it and the test get. */
async function start(
  pace: object | undefined,
  options: Partial<ObserverOptions> = {},
) {
  const events: string[] = [];
  const exit = Promise.withResolvers<void>();
  const observation = new Observation(
    Deno.makeTempDirSync({ dir: root }),
    { bin: "node", args: [], pace } as unknown as TestOptions,
    {
      source: undefined,
      runtimes: [RUNTIME],
      isStuck: false,
      onUnobserved: () => events.push("unobserved"),
      ...options,
    },
  );
  let given!: ProcessOptions & { reports: string };
  const machine = {
    start(options: typeof given) {
      given = options;
      return Promise.resolve({
        exited: exit.promise,
        signal: (name: string) => events.push(name),
        stop: () => events.push("stop"),
        dumpStacks() {
          options.onStackRequest?.();
          for (const line of GO_DUMP) options.onLog?.(line);
          options.onLoop?.();
        },
      });
    },
  } as unknown as Machine;
  const process = await observation.start(machine, {
    file: "node",
    node: "n0",
    onLine: (line) => events.push(`line ${line}`),
    onLog: () => events.push("log"),
    onLoop: () => events.push("loop"),
  });
  const write = (name: string, text = "") =>
    Deno.writeTextFileSync(join(given.reports, name), text);
  return { observation, process, given, events, exit, write };
}

test("observation: an observer wraps the command, and gets its settings as variables", async () => {
  const settings = async (pace: object | undefined) => {
    const { observation, given } = await start(pace);
    assertEquals(observation.command, { bin: "wrapper", args: ["node"] });
    const { GYRE_REPORTS, ...others } = given.probe!.variables({ A: "a" });
    assertEquals(
      [GYRE_REPORTS, given.probe!.takes("")],
      [given.reports, false],
    );
    return others;
  };
  const common = { A: "a", LOADED: "yes" };
  assertEquals(await settings({}), {
    ...common,
    GYRE_REAL_TIME: "0",
  });
  assertEquals(await settings(undefined), {
    ...common,
    GYRE_REAL_TIME: "1",
  });
  const outside = await start({}, { runtimes: [{ observer: {} } as Runtime] });
  assertEquals(
    [outside.given.probe, outside.observation.command.bin],
    [undefined, "node"],
  );
});

test("observation: a process gets its printed lines, and the complete report with the most writes", async () => {
  const { observation, given, events, write } = await start({});
  given.onLine("a");
  const report = (count: number) =>
    JSON.stringify({ runtime: "Fake", writes: Array(count).fill([0, ""]) });
  for (
    const [name, count] of Object.entries({
      "a.json": 1,
      "b.json": 3,
      "c.json": 2,
      "d.txt": 9,
    })
  ) write(name, report(count));
  write("e.json", report(9).slice(0, -1));
  const { processes: [process], printed } = await observation.collect();
  assertEquals(
    [process?.report?.writes.length, process?.report?.files],
    [3, [
      "translated",
    ]],
  );
  assertEquals(printed, [{ process: process!, text: "a" }]);
  assertEquals(events, ["line a"]);
});

test("observation: stacks that only the observer wants stay out of the test's log", async () => {
  const { observation, process, given, events } = await start(
    {},
    { mayWait: true },
  );
  given.onLog?.("goroutine 2 [select]:");
  await process.stop();
  assertEquals(events, ["log", "stop"]);
  const { processes } = await observation.collect();
  assertEquals(processes[0]?.stacks?.node, "n0");
});

test("observation: stacks that the test has asked for are printed once, and stay in its log", async () => {
  const { observation, process, events } = await start({}, { isStuck: true });
  await process.dumpStacks?.();
  await process.stop();
  assertEquals(events, ["log", "log", "log", "loop", "stop"]);
  assertEquals((await observation.collect()).processes[0]?.stacks?.node, "n0");
});

test("observation: in real time, a killed node reports first, and sends no more", async () => {
  const { process, given, events, exit, write } = await start(undefined);
  write("watching");
  given.onLine("a");
  process.signal("SIGSTOP");
  process.signal("SIGKILL");
  given.onLine("b");
  assertEquals(existsSync(join(given.reports, "end")), true);
  assertEquals(events.splice(0), ["line a", "SIGSTOP", "SIGCONT"]);
  process.signal("SIGKILL");
  assertEquals(events.splice(0), ["SIGKILL"]);
  exit.resolve();
  await process.stop();
  assertEquals(events, ["SIGKILL", "stop"]);
});

test("observation: in real time, a node without an observer is noticed at its first line, and not waited for", async () => {
  const { process, given, events } = await start(undefined);
  given.onLine("a");
  given.onLine("b");
  await process.stop();
  assertEquals(events, ["unobserved", "line a", "line b", "SIGCONT", "stop"]);
});

test("observers: a script's extension names its language, and a shell script may start any", () => {
  const names = (name: string, text: string) => {
    Deno.writeTextFileSync(join(root, name), text);
    return listObservableRuntimes(join(root, name), undefined).map((runtime) =>
      runtime.name
    );
  };
  assertEquals(names("node.py", "#!/usr/bin/env python3\n"), ["Python"]);
  assertEquals(names("start", "#!/bin/sh\n").length, all("observer").length);
  assertEquals(names("bash", "").length, all("observer").length);
  assertEquals(names("data", ""), []);
});
