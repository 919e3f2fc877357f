/** A node gets to report its observations before it is ended. Its process is a fake. */
import { assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  END_FILE,
  WATCHING_FILE,
} from "../../../lib/tools/languages/shared/observer.ts";
import type {
  Machine,
  ProcessOptions,
} from "../../../lib/tools/process/machine.ts";
import {
  startInRealTime,
  startWithStacks,
} from "../../../lib/tools/source_lines/watched_process.ts";
import { deferred } from "../../../lib/util/deferred.ts";
import { test } from "../../support/permissions.ts";
import { folderWith } from "../languages/fakes.ts";

const STACK = ["goroutine 1 [running]:", "main.f()", "\t/a.go:5 +0x1"];

/** Returns a machine for one process. Everything that happens becomes an event. */
function oneProcess() {
  const events: string[] = [];
  const exit = deferred<void>();
  const node = {} as ProcessOptions;
  const machine = {
    start(options: ProcessOptions) {
      Object.assign(node, options);
      return Promise.resolve({
        exited: exit.promise,
        signal: (name: string) => events.push(name),
        stop: () => Promise.resolve(events.push("stop")),
        dumpStacks: () => STACK.forEach((line) => options.onLog!(line)),
      });
    },
  } as unknown as Machine;
  const options = {
    node: "n0",
    onLine: (line: string) => events.push(line),
    onLog: (line: string) => events.push(line),
    onLoop: () => events.push("loop"),
  } as unknown as ProcessOptions;
  return { machine, options, node, events, exit: exit.resolve };
}

async function startWatched(files: Record<string, string>) {
  const fake = oneProcess();
  const reports = folderWith(files);
  const process = await startInRealTime(
    fake.machine,
    { ...fake.options, reports },
    () => fake.events.push("unobserved"),
  );
  return { ...fake, process, reports };
}

test("the first kill of a node waits for its report, and its lines no longer count", async () => {
  const { process, node, events, exit, reports } = await startWatched({
    [WATCHING_FILE]: "",
  });
  node.onLine("before");
  process.signal("SIGSTOP");
  process.signal("SIGKILL");
  node.onLine("after");
  const stopping = process.stop();
  assertEquals([events.splice(0), existsSync(join(reports, END_FILE))], [
    ["before", "SIGSTOP", "SIGCONT"],
    true,
  ]);
  process.signal("SIGKILL");
  assertEquals(events.splice(0), ["SIGKILL"]);
  exit();
  await stopping;
  assertEquals(events, ["SIGKILL", "stop"]);
});

test("a node without an observer is noticed at its first line, and stopped without a report", async () => {
  const { process, node, events } = await startWatched({});
  node.onLine("a");
  node.onLine("b");
  await process.dumpStacks!();
  await process.stop();
  assertEquals(events, ["unobserved", "a", "b", "SIGCONT", "stop"]);
});

test("stacks are taken once before a stop, and reach the log only if the test has asked for them", async () => {
  for (const hasAsked of [false, true]) {
    const { machine, options, node, events } = oneProcess();
    const process = await startWithStacks(machine, options, (stacks) => {
      const lines = stacks?.threads.flat().map(({ line }) => line);
      events.push(`${stacks?.node} is in line ${lines}`);
    });
    node.onLog!("log");
    node.onLoop!();
    if (hasAsked) await process.dumpStacks!();
    await process.stop();
    node.onLoop!();
    const end = ["n0 is in line 5", "stop"];
    assertEquals(events, [
      "log",
      "loop",
      ...hasAsked ? [...STACK, ...end, "loop"] : end,
    ]);
  }
});

test("a process that prints its stacks still learns that it is in an endless loop", async () => {
  const requests: unknown[] = [];
  const machine = {
    start: () =>
      Promise.resolve({
        stop: () => Promise.resolve(),
        dumpStacks: (isInEndlessLoop: boolean) =>
          requests.push(isInEndlessLoop),
      }),
  } as unknown as Machine;
  const process = await startWithStacks(
    machine,
    oneProcess().options,
    () => {},
  );
  await process.dumpStacks!(true);
  assertEquals(requests, [true]);
});
