import { assertEquals, assertThrows } from "@std/assert";
import { Unsupported } from "../../../../../lib/tools/process/guest.ts";
import type { After } from "../../../../../lib/tools/process/native/outcome.ts";
import { PID } from "../../../../support/process/fake_kernel.ts";
import {
  A,
  B,
  C,
  FakeNode,
  ID,
  START_NS,
} from "../../../../support/process/fake_node.ts";

const [ESRCH, EAGAIN, EINVAL] = [3, 11, 22];

Deno.test("signal calls: a thread is named by its virtual id, and signal 0 only tests that", () => {
  using node = new FakeNode();
  const { id } = node.addThread();
  assertEquals(
    [
      node.call("tgkill", ID, id, 10),
      node.call("tkill", id, 64),
      node.call("tkill", id, 0),
    ],
    [0, 0, 0],
  );
  assertEquals(
    [
      node.call("tkill", PID, 10),
      node.call("tkill", id, 65),
      node.call("tkill", id, -1),
    ],
    [-ESRCH, -EINVAL, -EINVAL],
  );
  assertEquals(node.takeLog(), ["tgkill 100 101 10", "tgkill 100 101 64"]);
});

Deno.test("signal calls: kill reaches a process or a group, but only within the node", () => {
  using node = new FakeNode();
  const [, apart] = [node.addChild(), node.addChild()];
  node.callIn(apart, "setsid");
  const kill = (
    id: number,
    signal = 10,
  ) => [node.call("kill", id, signal), ...node.takeLog()];
  assertEquals(kill(ID), [0, "tgkill 100 100 10"]);
  assertEquals(kill(0), [0, "tgkill 100 100 10", "tgkill 101 101 10"]);
  assertEquals(kill(-apart.id), [0, "tgkill 102 102 10"]);
  assertEquals(
    [kill(PID), kill(-1), kill(ID, 65), kill(ID, 0)],
    [[-ESRCH], [-ESRCH], [-EINVAL], [0]],
  );
  assertEquals(kill(apart.id, 9), [0, "kill 102 9"]);
  assertEquals(kill(apart.id), [0]); // it has ended, but its parent has not collected it
});

Deno.test("signal calls: pause and sigsuspend go to the kernel once a signal is pending", () => {
  using node = new FakeNode();
  const waits = [
    node.wait("pause"),
    node.wait("rt_sigsuspend", node.put(A, 6)),
  ];
  assertEquals(
    waits.map((wait) => [wait.untilNs, wait.blocked, wait.finish("signal")]),
    [[Infinity, undefined, undefined], [Infinity, 6n, undefined]],
  );
});

Deno.test("signal calls: sigtimedwait times out in virtual time, and hides the sender's real id", () => {
  using node = new FakeNode();
  const wait = node.wait(
    "rt_sigtimedwait",
    node.put(A, 6),
    node.put(B, 10, 0, PID),
    node.put(C, 2, 0),
  );
  assertEquals(
    [wait.wanted, wait.untilNs, wait.finish("timeout")],
    [6n, START_NS + 2e9, -EAGAIN],
  );
  assertEquals(
    [(wait.finish("signal") as After)(10), node.longs(B, 3)],
    [10, [
      10,
      0,
      ID,
    ]],
  );
  assertThrows(() => node.call("signalfd4"), Unsupported, "signalfd");
});
