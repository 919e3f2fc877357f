/** Calls that describe the machine and its files, and those that Gyre hides. */
import { assertEquals, assertThrows } from "@std/assert";
import { Unsupported } from "../../../../../lib/tools/process/guest.ts";
import { HANDLED } from "../../../../../lib/tools/process/native/calls/handlers.ts";
import type { CallName } from "../../../../../lib/tools/process/native/x86_64.ts";
import { MODE, PID } from "../../../../support/process/fake_kernel.ts";
import {
  A,
  B,
  CODE_AT,
  FakeNode,
  mapProgram,
  WALL_S,
} from "../../../../support/process/fake_node.ts";

Deno.test("host: every node sees the same idle machine", () => {
  using node = new FakeNode();
  /** Returns the result, and the words up to the last one that the call has written. */
  const ask = (name: CallName, ...args: number[]) => {
    node.memory.fill(0xff, A, A + 200);
    const result = node.call(name, ...args);
    return [result, ...node.longs(A, 25).filter((word) => word !== -1)];
  };
  const lowHalfZero = -(2 ** 32);
  assertEquals(ask("sched_getaffinity", 0, 128, A), [8, 0b1111]);
  assertEquals(ask("sched_getparam", 0, A), [0, lowHalfZero]);
  assertEquals(ask("sched_getattr", 0, A), [0, 48, 0, 0, 0, 0, 0]);
  assertEquals(ask("sched_rr_get_interval", 0, A), [0, 0, 1e7]);
  assertEquals(ask("getcpu", A, A + 4), [0, 0]);
  assertEquals(ask("getrusage", 0, A), Array(19).fill(0));
  assertEquals(ask("times", A), [100_000, 0, 0, 0, 0]);
  assertEquals(ask("sysinfo", A), [
    0,
    1000,
    0,
    0,
    0,
    2 ** 33,
    2 ** 32,
    0,
    0,
    0,
    0,
    1,
    0,
    0,
    1,
  ]);
  const ignored = [
    "sched_setaffinity",
    "sched_getscheduler",
    "sched_setscheduler",
    "sched_setparam",
    "sched_setattr",
  ] as const;
  for (const name of ignored) assertEquals(ask(name, 0, A), [0]);
  assertThrows(() => node.call("ptrace"), Unsupported, "traces a process");
});

Deno.test("host: a hidden call is a mere probe if all programs try it, or if the program goes on", () => {
  using node = new FakeNode();
  const names = [
    "rseq",
    "clone3",
    "io_uring_setup",
    "sendmmsg",
    "epoll_pwait2",
    "futex_waitv",
  ] as const;
  node.node.calls = 7;
  for (const name of names) assertEquals(node.call(name), -38);
  assertEquals(
    node.refusals.map(({ kind, name }) => [kind, name]),
    names.map((name) => ["call", name]),
  );
  const probes = () =>
    node.refusals.filter(({ isProbe }) => isProbe).map(({ name }) => name);
  node.node.calls += 50;
  assertEquals(probes(), ["rseq", "clone3"]);
  node.node.calls++;
  assertEquals(probes(), [...names]);
});

Deno.test("host: the filter tests the frequent calls first, and any other stop is an error", () => {
  using node = new FakeNode();
  assertEquals(HANDLED.slice(0, 3), ["futex", "read", "write"]);
  assertThrows(() => node.call("close"), Error, "system call 3 has no handler");
});

const STAT = { mode: 24, modified: 88, times: [72, 88, 104] };
const STATX = { mode: 28, modified: 112, times: [64, 80, 96, 112] };

for (
  const [name, args, layout] of [
    ["stat", [B, A], STAT],
    ["lstat", [B, A], STAT],
    ["fstat", [3, A], STAT],
    ["newfstatat", [3, B, A], STAT],
    ["statx", [3, B, 0, 0, A], STATX],
  ] as const
) {
  Deno.test(`host: ${name} keeps only the time of a regular file from before the test`, () => {
    using node = new FakeNode();
    const check = (mode: number, realNs: number, expected: number[]) => {
      node.memory.writeUint16LE(mode, A + layout.mode);
      node.put(A + layout.modified, 49, realNs);
      assertEquals(node.after(name, ...args)(0), 0);
      for (const at of layout.times) {
        assertEquals(node.longs(A + at, 2), expected);
      }
    };
    assertEquals(node.after(name, ...args)(-2), -2);
    assertEquals(node.longs(A + layout.modified, 2), [0, 0]);
    check(MODE.regular, 980e6, [49, 980e6]);
    check(MODE.regular, 981e6, [WALL_S, 1009]);
    check(MODE.pipe, 0, [WALL_S, 2018]);
    check(MODE.directory, 990e6, [1, 0]);
  });
}

Deno.test("host: mapping code makes its random instructions fault", () => {
  using node = new FakeNode();
  mapProgram(node, PID);
  const opcode = () => node.memory.toString("hex", CODE_AT + 9, CODE_AT + 14);
  node.putHex(CODE_AT + 9, "0fc7f0 7205");
  assertEquals([node.after("mmap")(A), opcode()], [A, "0fc7f07205"]);
  assertEquals(
    [node.after("mmap")(CODE_AT), opcode()],
    [CODE_AT, "0f0bf07205"],
  );
  node.putHex(CODE_AT + 9, "0f90"); // another file with the same inode
  node.after("mmap")(CODE_AT);
  assertEquals(opcode(), "0f90f07205");
});
