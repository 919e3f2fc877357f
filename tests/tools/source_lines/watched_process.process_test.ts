/** A node gets to report its observations before it is ended. Its process is a fake. */
import { assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  END_FILE,
  WATCHING_FILE,
} from "../../../lib/tools/languages/shared/observer.ts";
import {
  EndlessLoop,
  type GuestHost,
  type Guests,
} from "../../../lib/tools/process/guest.ts";
import type {
  Machine,
  ProcessOptions,
} from "../../../lib/tools/process/machine.ts";
import { VirtualProcess } from "../../../lib/tools/process/virtual_process.ts";
import { VirtualTime } from "../../../lib/tools/process/virtual_time.ts";
import {
  startInRealTime,
  startWithStacks,
} from "../../../lib/tools/source_lines/watched_process.ts";
import { test } from "../../support/permissions.ts";
import { folderWith } from "../../support/languages/fakes.ts";

const STACK = ["goroutine 1 [running]:", "main.f()", "\t/a.go:5 +0x1"];

/** Returns a machine for one process. Everything that happens becomes an event. */
function oneProcess() {
  const events: string[] = [];
  const exit = Promise.withResolvers<void>();
  const node = {} as ProcessOptions;
  const machine = {
    start(options: ProcessOptions) {
      Object.assign(node, options);
      return Promise.resolve({
        exited: exit.promise,
        signal: (name: string) => events.push(name),
        stop: () => Promise.resolve(events.push("stop")),
        dumpStacks() {
          options.onStackRequest?.();
          STACK.forEach((line) => options.onLog!(line));
        },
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
  assertEquals(
    [events.splice(0), existsSync(join(reports, END_FILE))],
    [["before", "SIGSTOP", "SIGCONT"], true],
  );
  process.signal("SIGKILL");
  assertEquals(events.splice(0), ["SIGKILL"]);
  exit();
  await stopping;
  assertEquals(events, ["SIGKILL", "stop"]);
});

test("the kill that a process sends by itself waits for the report, too", async () => {
  const { process, node, events, exit } = await startWatched({
    [WATCHING_FILE]: "",
  });
  node.kill!();
  assertEquals(events.splice(0), ["SIGCONT"]);
  exit();
  await process.stop();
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

test("the stacks of an endless loop are kept, although the process has asked for them by itself", async () => {
  const { options, events } = oneProcess();
  const createLoopingGuest = (_: unknown, host: GuestHost) => ({
    run() {
      throw new EndlessLoop("loops");
    },
    askForStacks(isInEndlessLoop: boolean) {
      events.push(`is in a loop: ${isInEndlessLoop}`);
      host.log(new TextEncoder().encode(`${STACK.join("\n")}\n`));
      return true;
    },
    kill() {},
  });
  const context = {
    time: new VirtualTime(),
    guests: { create: createLoopingGuest } as unknown as Guests,
    seed: 1,
    startMs: 0,
    index: 0,
    processId: 1,
    variant: { generation: 0, number: 0, interleaves: false },
    busyMs: 0,
  };
  const machine = {
    start: (given: ProcessOptions) => new VirtualProcess(given, context),
  } as unknown as Machine;
  const process = await startWithStacks(machine, options, (stacks) => {
    events.push(`line ${stacks?.threads[0]?.[0]?.line}`);
  });
  await process.exited;
  await process.stop();
  assertEquals(events, ["loop", "is in a loop: true", ...STACK, "line 5"]);
});
