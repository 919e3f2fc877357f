import { assertEquals } from "@std/assert";
import type { Executable } from "../../../../lib/tools/process/native/executable.ts";
import { GoMonitor } from "../../../../lib/tools/process/native/go_monitor.ts";
import type { Thread } from "../../../../lib/tools/process/native/tasks.ts";
import type { CallName } from "../../../../lib/tools/process/native/x86_64.ts";
import { FakeNode, START_NS } from "../../../support/process/fake_node.ts";

const program = (name?: string) =>
  ({ runtime: name && { name } }) as Executable;

function watch(node: FakeNode, GOMAXPROCS?: string) {
  const monitor = GoMonitor.of(program("Go"), { GOMAXPROCS })!;
  const thread = node.addThread();
  node.enter(thread, "nanosleep");
  const sleep = thread.wait = monitor.waitOf(thread, 20_000)!;
  const block = (blocked: Thread, call: CallName) => {
    node.enter(blocked, call);
    blocked.wait = { untilNs: Infinity, finish: () => 0 };
    monitor.stopped(blocked);
  };
  return { monitor, thread, sleep, block };
}

Deno.test("Go's monitor: it is the first thread of a Go program that sleeps for 20 µs", () => {
  using node = new FakeNode();
  assertEquals(
    [GoMonitor.of(program("Rust"), {}), GoMonitor.of(program(), {})],
    [undefined, undefined],
  );
  const { monitor, thread } = watch(node);
  assertEquals(monitor.waitOf(node.main, 20_000), undefined);
  assertEquals(monitor.waitOf(thread, 5)?.untilNs, START_NS + 1e9);
});

Deno.test("Go's monitor: it wakes after 64 stops of other threads", () => {
  using node = new FakeNode();
  const { monitor, thread, sleep } = watch(node);
  for (let i = 0; i < 63; i++) monitor.stopped(node.main);
  monitor.stopped(thread);
  assertEquals([sleep.isReady!(), sleep.isReadyWhenIdle!()], [false, false]);
  monitor.stopped(node.main);
  assertEquals(
    [sleep.isReady!(), sleep.finish("ready"), sleep.isReady!()],
    [true, 0, false],
  );
});

Deno.test("Go's monitor: it looks twice at a blocked goroutine, but never at an idle scheduler", () => {
  using node = new FakeNode();
  const { sleep, block } = watch(node);
  const state = () => [sleep.untilNs - START_NS, sleep.isReadyWhenIdle!()];
  for (const call of ["futex", "epoll_pwait", "nanosleep"] as const) {
    block(node.main, call);
  }
  assertEquals(state(), [1e9, false]);
  block(node.main, "read");
  sleep.finish("ready");
  assertEquals(state(), [10e6, true]);
  sleep.finish("ready");
  assertEquals(state(), [1e9, false]);
});

Deno.test("Go's monitor: it is in no hurry while a processor is free", () => {
  using node = new FakeNode();
  const { sleep, block } = watch(node, "2");
  block(node.main, "read");
  assertEquals(sleep.isReadyWhenIdle!(), false);
  node.addThread();
  assertEquals(sleep.isReadyWhenIdle!(), true);
});

Deno.test("Go's monitor: the count of stops restarts when the only processor waits for polled input", () => {
  const wakes = (
    processors: string,
    pollsInput: boolean,
    call: CallName,
    waits = true,
  ) => {
    using node = new FakeNode();
    const { monitor, sleep, block } = watch(node, processors);
    node.main.process.pollsInput = pollsInput;
    node.enter(node.main, call);
    for (let i = 0; i < 64; i++) monitor.stopped(node.main);
    if (waits) block(node.main, call);
    return sleep.isReady!();
  };
  assertEquals(wakes("1", true, "epoll_pwait"), false);
  assertEquals(
    [
      wakes("2", true, "epoll_pwait"),
      wakes("1", false, "epoll_pwait"),
      wakes("1", true, "futex"),
      wakes("1", true, "epoll_pwait", false),
    ],
    [true, true, true, true],
  );
});
