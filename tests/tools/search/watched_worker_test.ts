import { assertEquals, assertRejects } from "@std/assert";
import { RunningMethod } from "../../../lib/tools/modules/running_method.ts";
import { WorkloadError } from "../../../lib/tools/modules/workload_error.ts";
import {
  type Answer,
  WatchedWorker,
  WorkerError,
} from "../../../lib/tools/search/watched_worker.ts";
import { replaced } from "../../support/replaced.ts";

/** Replaces threads and timers, so that a test decides when they act. */
function fakeThreads() {
  const threads: FakeThread[] = [];
  class FakeThread {
    calls: unknown[] = [];
    declare onmessage: (event: { data: Answer }) => void;
    declare onerror: (event: object) => void;
    constructor() {
      threads.push(this);
    }
    postMessage = (task: unknown) => this.calls.push(task);
    terminate = () => this.calls.push("terminated");
    say = (data: Answer) => this.onmessage({ data });
    crash = (message: string) => this.onerror({ message, preventDefault() {} });
  }
  const timers = new Map<() => void, number>();
  const globals = replaced<object>(globalThis, {
    Worker: FakeThread,
    setTimeout: (fn: () => void, ms: number) => (timers.set(fn, ms), fn),
    clearTimeout: (fn: () => void) => timers.delete(fn),
  });
  /** Fires timers until none is left, and returns their delays. */
  const runTimers = () => {
    const delays = [];
    for (const [fn, ms] of timers) {
      timers.delete(fn);
      delays.push(ms);
      fn();
    }
    return delays;
  };
  return { ...globals, threads, runTimers };
}

async function errorOf(asked: Promise<unknown>) {
  const { kind, message } = await assertRejects(() => asked, WorkerError);
  return `${kind}: ${message}`;
}

Deno.test("a worker is watched only once it has loaded, and until its task is done", async () => {
  using fakes = fakeThreads();
  const heard: Answer[] = [];
  const asked = new WatchedWorker("a", 2).ask(
    "task",
    (answer) => heard.push(answer),
  );
  const { say, calls } = fakes.threads[0]!;
  assertEquals(fakes.runTimers(), []);
  for (
    const answer of [
      { alive: "a" },
      { left: "b" },
      { done: 7 },
      { alive: "late" },
    ]
  ) say(answer);
  assertEquals(
    [await asked, heard, calls, fakes.runTimers()],
    [7, [{ alive: "a" }, { left: "b" }], ["task"], []],
  );
});

Deno.test("a silent worker is terminated after single seconds, and the next task starts another", async () => {
  using fakes = fakeThreads();
  const worker = new WatchedWorker("a", 2.5);
  const failed = worker.ask(1);
  const old = fakes.threads[0]!;
  old.say({ alive: undefined });
  old.say({ failed: "usage", text: "wrong" });
  assertEquals(
    [await errorOf(failed), fakes.runTimers()],
    ["usage: wrong", []],
  );

  const stalled = worker.ask(2);
  assertEquals(
    [fakes.runTimers(), old.calls],
    [[1000, 1000, 500], [1, 2, "terminated"]],
  );
  assertEquals(
    await errorOf(stalled),
    "stalled: nothing happened for 2.5 s, as in an endless loop (see --stall-seconds)",
  );

  const crashed = worker.ask(3);
  assertEquals(fakes.runTimers(), []);
  old.say({ done: 0 });
  old.crash("too late");
  fakes.threads[1]!.crash("oops");
  assertEquals(
    [await errorOf(crashed), fakes.threads[1]!.calls],
    ["error: oops", [3, "terminated"]],
  );
});

Deno.test("a stall is the workload's error only while one of its methods runs", async () => {
  using fakes = fakeThreads();
  const worker = new WatchedWorker("a", 2);
  const start = () => {
    const asked = worker.ask("task");
    const method = new RunningMethod();
    fakes.threads.at(-1)!.say({ loaded: method.memory });
    method.during("leakLoad.createUpdate", () => {});
    return { asked, method };
  };
  const inCheck = start();
  inCheck.method.during("check", fakes.runTimers);
  const text = "'check' was stopped after 2 s";
  await assertRejects(() => inCheck.asked, WorkloadError, text);

  const inNode = start();
  fakes.runTimers();
  await assertRejects(() => inNode.asked, WorkerError, "nothing happened");
});
