import { assertEquals, assertThrows } from "@std/assert";
import { Unsupported } from "../../../../../lib/tools/process/guest.ts";
import { wakeJoiners } from "../../../../../lib/tools/process/native/calls/futex.ts";
import type { Wait } from "../../../../../lib/tools/process/native/outcome.ts";
import type { Thread } from "../../../../../lib/tools/process/native/tasks.ts";
import {
  A,
  B,
  FakeNode,
  START_NS,
  WALL_S,
} from "../../../../support/process/fake_node.ts";

const [WAIT, WAKE, WAIT_BITSET, WAKE_BITSET] = [0, 1, 9, 10];
const [PRIVATE, ON_WALL_CLOCK] = [128, 256];

function waiting(
  node: FakeNode,
  thread: Thread,
  { at = A, value = 0, bits = -1 } = {},
) {
  thread.wait = node.callIn(
    thread,
    "futex",
    node.put(at, value),
    WAIT_BITSET,
    value,
    0,
    0,
    bits,
  ) as Wait;
  return thread;
}
const isWoken = ({ wait }: Thread) => wait!.untilNs === 0;

Deno.test("futex: a thread waits only while the word has the expected value", () => {
  using node = new FakeNode();
  node.put(A, 7);
  assertEquals(node.call("futex", A, WAIT, 6), -11);
  const wait = node.wait("futex", A, WAIT | PRIVATE, 7);
  assertEquals(wait.futex, { address: A, value: 7, bits: -1 });
  assertEquals(
    [wait.untilNs, wait.finish("timeout"), wait.finish("signal")],
    [Infinity, -110, -4],
  );
});

Deno.test("futex: the timeout is relative, except with a bit set", () => {
  using node = new FakeNode();
  const delayNs = (operation: number, seconds: number) =>
    node.wait("futex", A, operation, 0, node.put(B, seconds, 0)).untilNs -
    START_NS;
  assertEquals(delayNs(WAIT, 2), 2e9);
  assertEquals(delayNs(WAIT, 0), 50_000);
  assertEquals(delayNs(WAIT_BITSET, 1003), 3e9);
  assertEquals(delayNs(WAIT_BITSET | ON_WALL_CLOCK, WALL_S + 4), 4e9);
});

Deno.test("futex: a wake-up needs the same address, a common bit and, if it is private, the same process", () => {
  using node = new FakeNode();
  const threads = [
    waiting(node, node.addThread(), { bits: 3 }),
    waiting(node, node.addThread(), { bits: 4 }),
    waiting(node, node.addThread(), { at: B }),
    waiting(node, node.addChild()),
  ];
  assertEquals(node.call("futex", A, WAKE_BITSET | PRIVATE, 9, 0, 0, 1), 1);
  assertEquals(threads.map(isWoken), [true, false, false, false]);
  assertEquals(threads[0]!.wait!.finish("timeout"), 0);
  assertEquals(node.call("futex", A, WAKE, 9), 2);
  assertEquals(threads.map(isWoken), [true, true, false, true]);
});

Deno.test("futex: a limit wakes that many threads but at least one, and a requeue wakes all", () => {
  for (
    const [operation, most, woken] of [
      [WAKE, 2, 2],
      [WAKE, 0, 1],
      [3, 1, 3],
      [4, 1, 3],
    ] as const
  ) {
    using node = new FakeNode();
    const threads = [1, 2, 3].map(() => waiting(node, node.addThread()));
    assertEquals(node.call("futex", A, operation, most), woken);
    assertEquals(threads.filter(isWoken).length, woken);
  }
});

Deno.test("futex: the seed is asked only if there is a choice", () => {
  using node = new FakeNode();
  node.node.order.shuffle = () => {
    throw new Error("no choice");
  };
  waiting(node, node.addThread());
  assertEquals(node.call("futex", A, WAKE, 1), 1);
});

Deno.test("futex: the end of a thread wakes those whose word the kernel has cleared", () => {
  using node = new FakeNode();
  const threads = [[A, 5], [B, 6], [B + 8, 0]].map(([at, value]) =>
    waiting(node, node.addThread(), { at: at!, value: value! })
  );
  node.put(A, 0);
  wakeJoiners(node.main);
  assertEquals(threads.map(isWoken), [true, false, false]);
});

Deno.test("futex: priority inheritance is unsupported", () => {
  using node = new FakeNode();
  assertThrows(
    () => node.call("futex", A, 6 | PRIVATE),
    Unsupported,
    "uses futex operation 6, as",
  );
});
