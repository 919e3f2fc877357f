import { Buffer } from "node:buffer";
import { assertEquals, assertThrows } from "@std/assert";
import { Unsupported } from "../../../../../lib/tools/process/guest.ts";
import { awaitRoom } from "../../../../../lib/tools/process/native/calls/transfers.ts";
import type { Wait } from "../../../../../lib/tools/process/native/outcome.ts";
import {
  MODE,
  NONBLOCK,
  PID,
} from "../../../../support/process/fake_kernel.ts";
import {
  A,
  B,
  C,
  FakeNode,
  firstRandomBytes,
  START_NS,
} from "../../../../support/process/fake_node.ts";

const DONTWAIT = 0x40;

Deno.test("transfers: a read of an empty pipe waits, and then goes to the kernel", () => {
  using node = new FakeNode();
  const stdin = node.give(0);
  const wait = node.wait("read", 0, A, 9);
  assertEquals(
    [wait.untilNs, wait.isReady!(), node.main.process.readsInput],
    [Infinity, false, true],
  );
  stdin.add("x");
  assertEquals([wait.isReady!(), wait.finish("ready")], [true, undefined]);
  wait.release!();
  assertEquals(node.copies, 0);
});

Deno.test("transfers: a read that can't block goes to the kernel at once", () => {
  using node = new FakeNode();
  node.give(3).add("x");
  node.give(4, {}, NONBLOCK);
  node.give(5, { mode: MODE.regular });
  node.give(6, { mode: MODE.device, device: 0x105 }).add("\0");
  node.give(7, { device: 0x108 }).add("x");
  for (const fd of [3, 4, 5, 6, 7, 8]) {
    assertEquals(node.call("read", fd, A, 9), undefined);
  }
  assertEquals([node.copies, node.main.process.readsInput], [0, undefined]);
});

Deno.test("transfers: only after closing the node's own pipe or socket does Gyre wait for forks", () => {
  using node = new FakeNode();
  const waitsAfter = (mode: number, isStream = false) => {
    const { inode } = node.give(3, { mode }, NONBLOCK);
    Object.assign(node.node, { streamInodes: isStream ? [inode] : [] });
    node.call("read", 3, A, 9);
    return node.takeLog().includes("await hang-up");
  };
  assertEquals(
    [MODE.pipe, MODE.socket, MODE.regular].map((mode) => waitsAfter(mode)),
    [true, true, false],
  );
  assertEquals([waitsAfter(MODE.pipe, true), node.copies], [false, 0]);
});

Deno.test("transfers: the seed gives all random bytes, at most 64 KiB at once", () => {
  using node = new FakeNode();
  node.give(3, { mode: MODE.device, device: 0x108 });
  node.give(4, { mode: MODE.device, device: 0x109 });
  assertEquals(node.call("getrandom", A, 2), 2);
  assertEquals(node.call("read", 3, A + 2, 3), 3);
  assertEquals(node.call("readv", 4, node.put(B, C, 0, A + 5, 4, C, 9), 3), 4);
  assertEquals(node.memory.subarray(A, A + 9), firstRandomBytes(9));
  assertEquals(
    [node.call("readv", 4, B, 1), node.call("readv", 4, B, -1)],
    [0, 0],
  );
  assertEquals([node.call("getrandom", A, 100_000), node.copies], [65_536, 0]);
});

Deno.test("transfers: the kernel performs a write that is short, non-blocking, or to a file", () => {
  using node = new FakeNode();
  node.give(3);
  node.give(4, {}, NONBLOCK);
  node.give(5, { mode: MODE.regular });
  assertEquals(
    [
      node.call("write", 3, A, 4096),
      node.call("write", 4, A, 5000),
      node.call("write", 5, A, 5000),
    ],
    [undefined, undefined, undefined],
  );
  node.give(6, { capacity: 0 });
  assertEquals(node.wait("write", 6, A, 1).isReady!(), false);
});

Deno.test("transfers: Gyre performs a long write in pieces, as the reader makes room", () => {
  using node = new FakeNode();
  const pipe = node.give(3, { capacity: 8192 });
  node.memory.fill("ab", A, A + 9000);
  const wait = node.wait("writev", 3, node.put(0x8000, A, 9000, A + 1, 1), 2);
  assertEquals(
    [wait.isReady!(), wait.untilNs, wait.finish("signal")],
    [true, Infinity, undefined],
  );
  assertEquals(
    [wait.finish("ready") === wait, wait.isReady!(), wait.finish("signal")],
    [true, false, 8192],
  );
  const first = pipe.take();
  assertEquals(wait.finish("ready"), 9001);
  assertEquals(
    Buffer.concat([first, pipe.take()]).toString(),
    `${"ab".repeat(4500)}b`,
  );
  wait.release!();
  assertEquals(node.copies, 0);
});

Deno.test("transfers: a long write to a broken pipe returns its progress, or else the kernel's error", () => {
  using node = new FakeNode();
  const pipe = node.give(3, { capacity: 4096 });
  const [begun, fresh] = [
    node.wait("write", 3, A, 4097),
    node.wait("write", 3, A, 4097),
  ];
  begun.finish("ready");
  pipe.isBroken = true;
  assertEquals(
    [begun.finish("ready"), fresh.finish("ready")],
    [4096, undefined],
  );
});

Deno.test("transfers: a huge write is unsupported", () => {
  using node = new FakeNode();
  node.give(3);
  assertThrows(
    () => node.call("write", 3, A, 2 ** 28 + 1),
    Unsupported,
    "writes more than 256 MiB at once",
  );
  assertEquals(node.copies, 0);
});

for (
  const [name, flagsAt, sends] of [
    ["recvfrom", 3, false],
    ["recvmsg", 2, false],
    ["sendto", 3, true],
    ["sendmsg", 2, true],
  ] as const
) {
  Deno.test(`transfers: ${name} waits for its socket, unless its flags say not to`, () => {
    using node = new FakeNode();
    const socket = node.give(3, { mode: MODE.socket, capacity: 0 });
    assertEquals(
      node.call(name, ...[3, A, 0, 0].with(flagsAt, DONTWAIT)),
      undefined,
    );
    const wait = node.wait(name, 3, A);
    socket.capacity = 1;
    assertEquals(wait.isReady!(), sends);
    socket.add("x");
    assertEquals(wait.isReady!(), !sends);
  });
}

Deno.test("transfers: a write that a tick has found blocked takes 20 ms, and then waits for room", () => {
  using node = new FakeNode();
  const interrupt = (name: "write" | "read", result: number) => {
    node.task(PID).enter(name, 1);
    node.task(PID).set("rax", result);
    return awaitRoom(node.main);
  };
  const stdout = node.give(1, { capacity: 0 });
  assertEquals(
    [interrupt("read", -512), interrupt("write", 5)],
    [undefined, undefined],
  );
  const wait = interrupt("write", -512)!;
  assertEquals([wait.untilNs, wait.isImposed], [START_NS + 20e6, true]);
  assertEquals((wait.finish("timeout") as Wait).isReady!(), false);
  stdout.capacity = 1;
  assertEquals(wait.finish("timeout"), undefined);
});
