import { assertEquals } from "@std/assert";
import { GoMonitor } from "../../../../../lib/tools/process/native/go_monitor.ts";
import type { After } from "../../../../../lib/tools/process/native/outcome.ts";
import {
  A,
  B,
  C,
  D,
  FakeNode,
  START_NS,
} from "../../../../support/process/fake_node.ts";

const [IN, OUT] = [1, 4];
const pollfd = (fd: number, events: number, returned = 0) =>
  BigInt(fd >>> 0) | BigInt(events) << 32n | BigInt(returned) << 48n;

Deno.test("polling: a call with a timeout of 0 goes to the kernel", () => {
  using node = new FakeNode();
  assertEquals(node.call("epoll_wait", 5, A, 1, 0), undefined);
  assertEquals(node.call("poll", A, 1, 0), undefined);
});

Deno.test("polling: epoll waits until its descriptor is readable, or for its timeout", () => {
  using node = new FakeNode();
  const poller = node.give(5);
  const wait = node.wait("epoll_wait", 5, A, 1, 30, node.put(B, 6));
  assertEquals(
    [wait.untilNs, wait.blocked, wait.isReady!()],
    [START_NS + 30e6, undefined, false],
  );
  poller.add("x");
  assertEquals(
    [wait.isReady!(), wait.finish("ready"), wait.finish("timeout")],
    [true, undefined, 0],
  );
  wait.release!();
  assertEquals(node.copies, 0);
  const masked = node.wait("epoll_pwait", 5, A, 1, -1, B);
  assertEquals([masked.untilNs, masked.blocked], [Infinity, 6n]);
});

Deno.test("polling: the kernel reports an invalid descriptor at once", () => {
  using node = new FakeNode();
  assertEquals(node.wait("epoll_wait", 5, A, 1, -1).isReady!(), true);
});

Deno.test("polling: one copy serves all waits of Go's poller", () => {
  using node = new FakeNode();
  node.main.process.pollsInput = true;
  const poller = node.give(5);
  node.wait("epoll_pwait", 5, A, 1, -1).release?.();
  const wait = node.wait("epoll_pwait", 5, A, 1, 2);
  assertEquals(
    [node.copies, wait.untilNs, wait.isReady!(), wait.finish("timeout")],
    [1, START_NS + 2e6, false, 0],
  );
  poller.add("x");
  assertEquals(wait.isReady!(), true);
});

Deno.test("polling: poll clears old results, skips negative descriptors, and waits for any of the others", () => {
  using node = new FakeNode();
  node.give(0);
  const full = node.give(4, { capacity: 0 });
  node.put(
    A,
    pollfd(0, IN, 1),
    pollfd(-1, IN, 1),
    pollfd(4, OUT, 4),
    pollfd(9, IN),
  );
  const wait = node.wait("poll", A, 3, 10);
  assertEquals(
    node.longs(A, 3),
    [pollfd(0, IN), pollfd(-1, IN), pollfd(4, OUT)].map(Number),
  );
  assertEquals(
    [node.copies, wait.untilNs, wait.isReady!(), wait.finish("timeout")],
    [2, START_NS + 10e6, false, 0],
  );
  full.capacity = 1;
  assertEquals(wait.isReady!(), true);
  wait.release!();
  assertEquals(node.copies, 0);
});

Deno.test("polling: poll may have many descriptors", () => {
  using node = new FakeNode();
  node.give(3);
  node.give(4).add("x");
  node.put(A, ...Array(99).fill(pollfd(3, IN)), pollfd(4, IN));
  assertEquals(node.wait("poll", A, 100, -1).isReady!(), true);
});

Deno.test("polling: select watches each set for its own event, below its limit", () => {
  using node = new FakeNode();
  const [input, output, urgent] = [1, 9, 10].map((fd) =>
    node.give(fd, { capacity: 0 })
  );
  node.give(11).add("x");
  const wait = node.wait(
    "select",
    11,
    node.put(A, 1 << 1 | 1 << 11),
    node.put(B, 1 << 9),
    node.put(C, 1 << 10),
    0,
  );
  assertEquals(
    [wait.isReady!(), wait.untilNs, wait.finish("ready")],
    [false, Infinity, undefined],
  );
  input!.add("x");
  assertEquals(wait.isReady!(), true);
  input!.take();
  output!.capacity = 1;
  assertEquals(wait.isReady!(), true);
  output!.capacity = 0;
  urgent!.isUrgent = true;
  assertEquals(wait.isReady!(), true);
});

for (
  const [name, args, unitNs, blocked] of [
    ["ppoll", [0, 0, A, B], 1, 6n],
    ["select", [0, 0, 0, 0, A], 1000, undefined],
    ["pselect6", [0, 0, 0, 0, A, D], 1, 6n],
  ] as const
) {
  Deno.test(`polling: ${name} leaves the remaining virtual time in its timeout`, () => {
    using node = new FakeNode();
    node.put(A, 3, 7);
    node.put(D, node.put(B, 6));
    const wait = node.wait(name, ...args);
    assertEquals(
      [wait.untilNs, wait.blocked],
      [START_NS + 3e9 + 7 * unitNs, blocked],
    );
    node.clock.ns += 1e9;
    const after = wait.finish("ready") as After;
    node.put(A, 1, 1); // the kernel writes the real time
    assertEquals([after(5), node.longs(A, 2)], [5, [2, 7]]);
    node.clock.ns = wait.untilNs;
    assertEquals(
      [wait.finish("timeout"), node.longs(A, 2)],
      [undefined, [
        0,
        0,
      ]],
    );
  });
}

Deno.test("polling: Go waits for the rest of a rounded ms at once, unless only that rest is left", () => {
  using node = new FakeNode();
  node.main.process.goMonitor = new GoMonitor(1);
  node.give(5);
  const waitMs = (ms: number) =>
    (node.wait("epoll_pwait", 5, A, 1, ms).untilNs - START_NS) / 1e6;
  assertEquals([199, 2, 1, -1].map(waitMs), [200, 3, 1, Infinity]);
});
