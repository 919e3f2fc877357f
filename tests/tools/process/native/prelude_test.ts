/** The first part of a start, which many seeds share. */
import { assert, assertEquals } from "@std/assert";
import { notDeepEqual } from "node:assert/strict";
import {
  isRepeatable,
  readPath,
} from "../../../../lib/tools/process/native/repeatable_calls.ts";
import {
  Prelude,
  type PreludeContext,
} from "../../../../lib/tools/process/native/prelude.ts";
import {
  type CallName,
  STAT,
} from "../../../../lib/tools/process/native/x86_64.ts";
import { FILE_TYPE } from "../../../../lib/tools/process/native/linux.ts";
import { differsBetweenRuns } from "../../../../lib/tools/process/run_folder.ts";
import {
  A,
  B,
  FakeNode,
  firstRandomBytes,
  ID,
  START_NS,
} from "../../../support/process/fake_node.ts";
import { FakeProgram } from "../../../support/process/fake_program.ts";

const WITH_PRELUDE = { prelude: {} };

Deno.test("prelude: it takes no time, and ends before a call that is not repeatable", () => {
  const timesOf = (facts: object) => {
    const times: number[] = [];
    using node = new FakeProgram(function* (task, { clock }) {
      for (
        const call of ["gettid", "gettid", "sched_yield", "gettid"] as const
      ) {
        yield* task.call(call);
        times.push(clock.ns - START_NS);
      }
    }, facts);
    node.run();
    return times;
  };
  assertEquals(timesOf(WITH_PRELUDE), [0, 0, 3000, 6000]);
  assertEquals(timesOf({}), [3000, 6000, 9000, 12_000]);
  assertEquals(timesOf({ path: "/usr/bin/env" }), [0, 0, 3000, 6000]);
});

Deno.test("prelude: it sees the clock of the launch, which then jumps to the node's own start", () => {
  const times: number[] = [];
  using node = new FakeProgram(function* (task, { clock }) {
    for (const call of ["gettid", "sched_yield"] as const) {
      yield* task.call(call);
      times.push(clock.ns - START_NS);
    }
  }, WITH_PRELUDE);
  node.clock.advanceTo(500, 0);
  node.run();
  assertEquals(times, [0, 503_000]);
});

Deno.test("prelude: once a program has looked at its stdin, its random bytes come from the seed", () => {
  using node = new FakeProgram(function* (task) {
    yield* task.call("fstat", [1], -1);
    yield* task.call("getrandom", [A, 4]);
    yield* task.call("getrandom", [A + 4, 4]);
    yield* task.call("fstat", [0], -1);
    yield* task.call("getrandom", [B, 4]);
  }, WITH_PRELUDE);
  node.run();
  const at = (address: number) => node.memory.subarray(address, address + 4);
  assertEquals(at(B), firstRandomBytes(20).subarray(16));
  notDeepEqual(at(A), at(A + 4));
});

Deno.test("prelude: a call is repeatable only if it leaves the outside world as it is", () => {
  using node = new FakeNode();
  const decide = ([name, ...args]: [CallName, ...number[]]) => {
    node.task(node.main.tid).enter(name, ...args);
    node.main.loadRegisters();
    return isRepeatable(node.main);
  };
  const [writeOnly, create, closeOnExec] = [1, 0x40, 0x80000];
  const pairs: [CallName, ...number[]][][] = [
    [["openat", 0, A, closeOnExec], ["openat", 0, A, writeOnly]],
    [["open", A, 0], ["open", A, create]],
    [["close", 3], ["close", 2]],
    [["mmap", 0, 1, 3, 2], ["mmap", 0, 1, 3, 1]], // private, or shared
    [["mmap", 0, 1, 1, 1], ["write", 2]],
    [["madvise", A, 1, 15], ["madvise", A, 1, 18]],
    [["fcntl", 0, 3], ["fcntl", 0, 4]], // get the flags, or set them
    [["ioctl", 0, 0x5401], ["ioctl", 0, 0x5421]],
    [["futex", A, 129], ["futex", A, 128]], // wake, or wait
    [["stat", A], ["read", 0]],
    [["gettid"], ["getpid"]],
    [["brk"], ["clone"]],
    [["prctl", 0x53564d41], ["prctl", 1]],
  ];
  for (const pair of pairs) {
    assertEquals(pair.map(decide), [true, false], JSON.stringify(pair));
  }
  node.memory.write("/lib/é.py\0", B);
  const pathOf = (
    ...call: [CallName, ...number[]]
  ) => (decide(call), readPath(node.main));
  assertEquals(
    [pathOf("stat", B), pathOf("openat", 0, B), pathOf("close", B)],
    ["/lib/é.py", "/lib/é.py", ""],
  );
});

Deno.test("prelude: the files in a run's folder differ between runs, except for Gyre's modules", () => {
  const differs = (path: string) => differsBetweenRuns(path, "/tmp/gyre-run-1");
  const ofRun = [
    "state",
    "../x",
    "/tmp/gyre-run-1/tmp/a",
    "/tmp/gyre-run-1/plan",
  ];
  const fixed = ["", "/usr/lib/a.py", "/tmp/gyre-run-1/gyre-python/a.py"];
  assert(ofRun.every(differs) && !fixed.some(differs));
});

Deno.test("prelude: its thread has an id that no run changes, and which stays valid afterwards", () => {
  using node = new FakeNode();
  const vdso = { setReadingNs() {} };
  const context = { thread: node.main, vdso } as unknown as PreludeContext;
  const prelude = new Prelude(context);
  const earlyId = node.call("gettid") as number;
  node.main.signal = 1; // ends the prelude
  prelude.finish();
  assert(earlyId !== ID);
  assertEquals(
    [node.call("gettid"), node.call("getpid"), node.call("tkill", earlyId, 0)],
    [ID, ID, 0],
  );
});

Deno.test("prelude: a copy of a checkpoint takes over its state, but gets its own random bytes", () => {
  using node = new FakeNode();
  const vdso = { setReadingNs() {} };
  const prelude = new Prelude(
    { thread: node.main, vdso } as unknown as PreludeContext,
  );
  const state = {
    layout: { vdso: A, random: B },
    pollsInput: false,
    execCount: 2,
    ns: START_NS + 7,
    calls: 9,
    hasSeenInput: true,
  };
  prelude.continueFrom(state);
  assertEquals(prelude.state, state);
  assertEquals(
    node.memory.subarray(B, B + 16),
    firstRandomBytes(32).subarray(16),
  );
});

Deno.test("prelude: the standard streams have the same inodes in each run, and other files keep theirs", () => {
  using node = new FakeNode();
  Object.assign(node.node, { streamInodes: [70, 80, 90] });
  const inodeSeen = (inode: number, type: number = FILE_TYPE.PIPE) => {
    node.memory.writeBigInt64LE(BigInt(inode), A + STAT.inode);
    node.memory.writeUInt16LE(type, A + STAT.mode);
    node.after("fstat", 0, A)(0);
    return Number(node.memory.readBigInt64LE(A + STAT.inode));
  };
  assertEquals([70, 80, 90, 99].map((inode) => inodeSeen(inode)), [
    1,
    2,
    3,
    99,
  ]);
  assertEquals(inodeSeen(70, FILE_TYPE.REGULAR), 70);
});
