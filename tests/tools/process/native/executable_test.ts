/** The facts of a running program: its file, its locks, its stacks and its resources. */
import { Buffer } from "node:buffer";
import { assert, assertEquals } from "@std/assert";
import { c } from "../../../../lib/tools/languages/c.ts";
import { go } from "../../../../lib/tools/languages/go/go.ts";
import { Breakpoints } from "../../../../lib/tools/process/native/breakpoints.ts";
import { findCoverage } from "../../../../lib/tools/process/native/coverage.ts";
import {
  executableOf,
  loadedEntry,
} from "../../../../lib/tools/process/native/executable.ts";
import { stepToLoopStart } from "../../../../lib/tools/process/native/loop_start.ts";
import { readStack } from "../../../../lib/tools/process/native/stack.ts";
import {
  measureUsage,
  readExecutables,
} from "../../../../lib/tools/process/native/usage.ts";
import { replaced } from "../../../support/replaced.ts";
import { PID } from "../../../support/process/fake_kernel.ts";
import {
  A,
  B,
  CODE_AT,
  elfFile,
  FakeNode,
  installProgram,
  mapProgram,
  STACK_AT,
} from "../../../support/process/fake_node.ts";

const OWN = [{ name: "main", start: 0x100, end: 0x200 }];

Deno.test("executable: the runtime reads a compiled program, once", () => {
  using node = new FakeNode();
  const read = (name: string, bytes: string | Uint8Array) => {
    mapProgram(node, PID, name, bytes);
    const {
      path,
      runtime,
      detectsRaces,
      entry,
      lockSites,
      ownFunctions,
      canPollInput,
    } = executableOf(PID);
    return [
      path,
      runtime?.name,
      detectsRaces,
      entry,
      lockSites,
      ownFunctions(),
      canPollInput,
    ];
  };
  const elf = elfFile(0x100, "90");
  assertEquals(read("python3", "__tsan_init"), [
    "/bin/python3",
    "Python",
    false,
    0,
    [],
    [],
    false,
  ]);
  assertEquals(read("damaged", "\x7fELF __tsan_init"), [
    "/bin/damaged",
    c.name,
    true,
    0,
    [],
    [],
    false,
  ]);
  assertEquals(read("plain", elf), [
    "/bin/plain",
    c.name,
    false,
    0x100,
    [[], []],
    [],
    false,
  ]);
  using _ = replaced(c, {
    lockSites: () => [[7]],
    ownFunctions: () => OWN,
    canPollInput: () => true,
  });
  assertEquals(read("my node", elf), [
    "/bin/my node",
    c.name,
    false,
    0x100,
    [[7]],
    OWN,
    true,
  ]);
  assert(executableOf(PID) === executableOf(PID));
  assertEquals(loadedEntry(PID), CODE_AT);
});

Deno.test("breakpoints: each thread is armed once, and disarmed after 500 stops", () => {
  using node = new FakeNode();
  const executable = installProgram(node, PID, {
    entry: 0x100,
    lockSites: [[0x101], [0x102, 0x103]],
  });
  node.proc["100/exe"] = elfFile(0x100, "90909090");
  const breakpoints = new Breakpoints(PID, executable, [0x103, 0x101]);
  const task = node.task(PID);
  const arm = () => {
    task.debugRegisters.clear();
    breakpoints.update(node.main);
    return Object.fromEntries(task.debugRegisters);
  };
  const stopAt = (
    offset: number,
  ) => (task.set("rip", CODE_AT + offset), breakpoints.recordHit(node.main));
  assertEquals(arm(), { 848: CODE_AT + 3, 856: CODE_AT + 1, 904: 0b101 });
  assertEquals([stopAt(2), stopAt(3), breakpoints.hits], [false, true, 1]);
  assertEquals(breakpoints.lockPlaceOf(node.main), {
    file: "/bin/node",
    site: 2,
    stack: [0x103],
  });
  breakpoints.hits = 499;
  assertEquals([arm(), stopAt(1), arm(), arm()], [{}, true, { 904: 0 }, {}]);
});

Deno.test("stack: it goes as far as frame pointers prove it, within the program's code", () => {
  using node = new FakeNode();
  const offset = CODE_AT;
  // Two functions with a frame, one without, and a jump to a library.
  const code = [
    "554889e5 90909090",
    "f30f1efa 554889e5",
    "90554889 e5909090",
    "ff250000 00009090",
  ];
  const readAt = (address: number, runtime = c) => {
    const executable = installProgram(node, PID, { runtime });
    node.proc["100/exe"] = elfFile(0x100, code.join(""), [
      [0x100, 8],
      [0x108, 8],
      [0x110, 8],
    ]);
    node.task(PID).set("rip", offset + address);
    node.task(PID).set("rsp", STACK_AT);
    node.task(PID).set("rbp", A);
    node.main.loadRegisters();
    return readStack(node.main, executable, offset);
  };
  node.put(STACK_AT, offset + 0x108);
  node.put(A, B, offset + 0x110);
  node.put(B, 0, offset + 0x115);
  assertEquals(readAt(0x105), [0x105, 0x10f, 0x114]);
  assertEquals(readAt(0x110), [0x110, 0x107, 0x10f, 0x114]);
  assertEquals(readAt(0x118), [0x118, 0x107, 0x10f, 0x114]);
  assertEquals(
    [readAt(0x11f), readAt(0x120), readAt(0x900)],
    [[0x11f], [], []],
  );
  assertEquals(readAt(0x111, go), [0x111, 0x10f, 0x114]);
  node.put(A, A, offset + 0x106);
  assertEquals(readAt(0x105).length, 16);
});

Deno.test("loop: a thread stops at the first instruction of the user's outermost function", () => {
  using node = new FakeNode();
  /** Returns the number of steps. `placeAt` gives the stack pointer and the instruction, or ends the loop. */
  const follow = (
    placeAt: (step: number) => number[] | undefined,
    own = OWN,
  ) => {
    installProgram(node, PID, { entry: CODE_AT - A, ownFunctions: () => own });
    let steps = 0;
    stepToLoopStart(node.main, () => {
      const [stack = 0, at = 0] = placeAt(steps++) ?? [];
      node.task(PID).set("rsp", stack);
      node.task(PID).set("rip", A + at);
      return stack > 0;
    });
    return steps;
  };
  const loop = [[9, 0x120], [8, 0x100], [10, 0x200], [9, 0x110], [10, 0xff]];
  assertEquals(follow((step) => loop[step % 5]), 5004);
  assertEquals(follow((step) => [step === 0 ? 9 : 8, 0x100]), 10_001);
  assertEquals(follow(() => [9, 0x200]), 15_000);
  assertEquals([follow(() => undefined), follow(() => [9, 0x100], [])], [1, 0]);
});

Deno.test("coverage: it describes the process that reads the input, or else the newest", () => {
  using node = new FakeNode();
  const { process } = node.main;
  installProgram(node, PID, {
    runtime: go,
    detectsRaces: true,
    lockSites: [[], [1]],
  });
  installProgram(node, node.addChild().tid, { lockSites: [[]] });
  const find = (hasBreakpoints = true) =>
    findCoverage(node.tasks, () => hasBreakpoints);
  assertEquals(find(), {
    runtime: undefined,
    hasObserver: true,
    machine: "traced",
    detectsRaces: false,
    hasThreads: false,
    locks: "none-found",
  });
  Object.assign(process, {
    readsInput: true,
    hasThreads: true,
    breakpoints: { hits: 0 },
  });
  assertEquals(find(), {
    runtime: "Go",
    hasObserver: true,
    machine: "traced",
    detectsRaces: true,
    hasThreads: true,
    locks: "not-reached",
  });
  assertEquals(find(false)?.locks, "no-breakpoints");
  process.breakpoints!.hits++;
  assertEquals(find()?.locks, "stopped");
  node.tasks.threads.length = 0;
  assertEquals(find(), undefined);
});

Deno.test("usage: it adds up the memory that no file backs, the threads, and the descriptors", () => {
  using node = new FakeNode();
  node.addThread();
  node.addChild();
  const entry = (length: number) => Buffer.alloc(length).fill(length, 16, 17);
  Object.assign(node.proc, {
    "100/status": "RssAnon:\t  10 kB\nRssFile:\t 900 kB\nRssShmem:\t 20 kB\n",
    "102/status": "VmSwap:\t 100 kB\n",
    "100/fd": Buffer.concat([24, 24, 32, 24, 24].map(entry)),
    "100/exe": "x".repeat(70_000),
  });
  assertEquals(measureUsage(node.tasks), {
    bytes: 130 * 1024,
    threads: 3,
    files: 3,
  });
  assertEquals(
    [readExecutables(node.tasks).map(({ length }) => length), node.copies],
    [[70_000, 0], 1],
  );
});

Deno.test("coverage: a node without a known runtime has no observer", () => {
  using node = new FakeNode();
  installProgram(node, PID, { lockSites: [] });
  assertEquals(findCoverage(node.tasks, () => true)?.hasObserver, false);
});
