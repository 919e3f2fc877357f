import { Buffer } from "node:buffer";
import { assertEquals } from "@std/assert";
import { ints, longs } from "../../../../../lib/tools/process/native/linux.ts";
import { PID } from "../../../../support/process/fake_kernel.ts";
import {
  A,
  B,
  FakeNode,
  START_NS,
  WALL_S,
} from "../../../../support/process/fake_node.ts";

const [REALTIME, MONOTONIC, ABSOLUTE, EINVAL] = [0, 1, 1, 22];

/** Lets time pass, and returns the signals that the timers send. */
function pass(node: FakeNode, seconds: number) {
  node.node.timers.fireDue(node.clock.ns += seconds * 1e9);
  return node.takeLog();
}

/** Creates a POSIX timer that is due in one second. */
function startTimer(node: FakeNode, event: number[] | undefined) {
  if (event) node.memory.set(ints(...event), A);
  assertEquals(node.call("timer_create", MONOTONIC, event ? A : 0, B), 0);
  const [id] = node.longs(B, 1);
  assertEquals(
    node.call("timer_settime", id!, 0, node.put(A, 0, 0, 1, 0), 0),
    0,
  );
  return id!;
}

Deno.test("timers: an alarm fires once, and returns the seconds that were left of the previous one", () => {
  using node = new FakeNode();
  assertEquals([node.call("alarm", 5), pass(node, 1.5)], [0, []]);
  assertEquals([node.call("alarm", 0), node.node.timers.dueNs], [4, Infinity]);
  node.call("setitimer", 0, node.put(A, 1, 0, 9, 0), 0);
  assertEquals(
    [node.call("alarm", 2), pass(node, 2)],
    [9, [
      "tgkill 100 100 14",
    ]],
  );
  assertEquals(node.node.timers.dueNs, Infinity);
});

Deno.test("timers: an interval timer repeats, reports its setting, and stops with a first expiry of 0", () => {
  using node = new FakeNode();
  assertEquals(
    node.call("setitimer", 0, node.put(A, 2, 0, 1, 5), node.put(B, 9, 9, 9, 9)),
    0,
  );
  assertEquals(
    [node.longs(B, 4), node.node.timers.dueNs],
    [[0, 0, 0, 0], START_NS + 1e9 + 5000],
  );
  assertEquals(pass(node, 6), ["tgkill 100 100 14"]);
  assertEquals(
    [node.call("getitimer", 0, B), node.longs(B, 4)],
    [0, [
      2,
      0,
      1,
      5,
    ]],
  );
  node.call("setitimer", 0, node.put(A, 2, 0, 0, 0), 0);
  assertEquals([node.node.timers.dueNs, node.longs(16, 2)], [Infinity, [0, 0]]);
});

Deno.test("timers: each process has its own, and those that count CPU time never fire", () => {
  using node = new FakeNode();
  node.call("alarm", 1);
  node.callIn(node.addChild(), "alarm", 2);
  node.call("setitimer", 2, node.put(A, 0, 0, 1, 0), 0);
  assertEquals(node.node.timers.dueNs, START_NS + 1e9);
  assertEquals(pass(node, 2), ["tgkill 100 100 14", "tgkill 101 101 14"]);
});

Deno.test("timers: a POSIX timer sends its signal and value to the process, to one thread, or to nobody", () => {
  using node = new FakeNode();
  const { id } = node.addThread();
  const events = [
    undefined,
    [77, 0, 10, 0],
    [88, 0, 12, 4, id],
    [0, 0, 12, 4, 1],
    [0, 0, 10, 1],
  ];
  assertEquals(events.map((event) => startTimer(node, event)), [1, 2, 3, 4, 5]);
  assertEquals(
    pass(node, 1),
    ["100 14", "100 10", "101 12"].map((end) => `rt_tgsigqueueinfo 100 ${end}`),
  );
  assertEquals(
    node.task(PID).info.subarray(0, 32),
    Buffer.concat([ints(10, 0, -2, 0), longs(0, 77)]),
  );
  assertEquals(node.task(101).info.readInt32LE(24), 88);
});

Deno.test("timers: an absolute time counts on the timer's own clock", () => {
  for (
    const [clock, seconds] of [
      [REALTIME, WALL_S + 3],
      [MONOTONIC, 1003],
    ] as const
  ) {
    using node = new FakeNode();
    node.call("timer_create", clock, 0, B);
    node.call("timer_settime", 1, ABSOLUTE, node.put(A, 0, 7, seconds, 0), 0);
    assertEquals(
      [node.call("timer_gettime", 1, B), node.longs(B, 4)],
      [0, [
        0,
        7,
        3,
        0,
      ]],
    );
    node.call(
      "timer_settime",
      1,
      0,
      node.put(A, 0, 0, 0, 0),
      node.put(B, 0, 0, 0, 0),
    );
    assertEquals(node.longs(B, 4), [0, 7, 3, 0]);
  }
});

Deno.test("timers: a deleted timer, or that of another process, is invalid", () => {
  using node = new FakeNode();
  const id = startTimer(node, undefined);
  assertEquals(node.callIn(node.addChild(), "timer_delete", id), -EINVAL);
  assertEquals(
    [node.call("timer_getoverrun", id), node.call("timer_delete", id)],
    [0, 0],
  );
  for (
    const name of [
      "timer_delete",
      "timer_gettime",
      "timer_settime",
      "timerfd_settime",
      "timerfd_gettime",
    ] as const
  ) {
    assertEquals(node.call(name, id, A, A), -EINVAL);
  }
});

Deno.test("timers: a timerfd is an eventfd that counts the expiries since it was set", () => {
  using node = new FakeNode();
  const counter = node.give(5);
  node.give(6);
  node.proc["100/fdinfo/5"] =
    node.proc["100/fdinfo/7"] =
      "pos: 0\neventfd-id: 12\n";
  node.proc["100/fdinfo/6"] = "pos: 0\neventfd-id: 13\n";
  assertEquals(
    [node.after("timerfd_create", MONOTONIC, 0)(-24), node.node.timers.size],
    [-24, 0],
  );
  node.after("timerfd_create", REALTIME)(6);
  const created = node.after("timerfd_create", MONOTONIC, 0x800);
  assertEquals(
    [node.task(PID).get("call"), ...node.task(PID).args.slice(0, 2)],
    [290, 0, 0x800],
  );
  assertEquals(created(5), 5);
  assertEquals(
    node.call("timerfd_settime", 7, ABSOLUTE, node.put(A, 2, 0, 1001, 0), 0),
    0,
  );
  pass(node, 6);
  assertEquals(counter.bytes, Buffer.from(longs(3)));
  assertEquals(
    [node.call("timerfd_gettime", 5, B), node.longs(B, 4)],
    [0, [
      2,
      0,
      1,
      0,
    ]],
  );
  node.call("timerfd_settime", 5, 0, A, 0);
  assertEquals(counter.bytes.length, 0);
});

Deno.test("timers: without the flag, a time counts from now", () => {
  using node = new FakeNode();
  startTimer(node, undefined);
  assertEquals(node.node.timers.dueNs, START_NS + 1e9);
});
