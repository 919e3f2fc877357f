/** The tracer's main loop, with scripts in place of programs. */
import { Buffer } from "node:buffer";
import { assertEquals, assertThrows } from "@std/assert";
import { go } from "../../../../lib/tools/languages/go/go.ts";
import { jvm } from "../../../../lib/tools/languages/jvm/jvm.ts";
import { python } from "../../../../lib/tools/languages/python/python.ts";
import {
  EndlessLoop,
  Unsupported,
} from "../../../../lib/tools/process/guest.ts";
import type { Refusal } from "../../../../lib/tools/process/machine.ts";
import { OPEN } from "../../../../lib/tools/process/native/linux.ts";
import { OutsideFiles } from "../../../../lib/tools/process/native/outside_files.ts";
import { OutputPipes } from "../../../../lib/tools/process/native/pipes.ts";
import type { TraceSettings } from "../../../../lib/tools/process/native/trace_settings.ts";
import { TracedProgram } from "../../../../lib/tools/process/native/traced_program.ts";
import { stopClock } from "../../../support/stopped_clock.ts";
import { stops } from "./fake_filter.ts";
import {
  Kernel,
  NONBLOCK,
  PID,
  type Script,
  signalSet,
  STOP,
  stop,
  type Task,
} from "../../../support/process/fake_kernel.ts";
import {
  A,
  B,
  CODE_AT,
  exec,
  firstRandomBytes,
  ID,
  START_NS,
  statLine,
} from "../../../support/process/fake_node.ts";
import {
  FakeProgram,
  FOREVER,
  hostFor,
} from "../../../support/process/fake_program.ts";

const INTERLEAVING = { pace: { busyMs: 0, interleaves: true } };
const [THREAD, SIGQUIT] = [0x10000, 3];

function* busy(task: Task): Script {
  for (;;) yield* task.call("getpid");
}

Deno.test("tracer: a program gets the handlers' results, and its output and exit are reported", () => {
  const results: number[] = [];
  using node = new FakeProgram(function* (task, node) {
    results.push(yield* task.call("getpid", [], PID));
    results.push(yield* task.call("set_tid_address", [], PID));
    results.push(yield* task.call("prlimit64", [], 7));
    node.print(1, "out");
    node.print(2, "err");
    yield* task.call("exit_group");
    return 3 << 8;
  });
  assertEquals([node.run(), results], [undefined, [ID, ID, 7]]);
  assertEquals(node.events, ["stdout out", "stderr err", {
    code: 3,
    signal: null,
  }]);
  assertEquals(
    [node.clock.ns - START_NS, node.log.includes("seize 100 10009f")],
    [4 * 3000, true],
  );
});

Deno.test("tracer: a turn ends after its calls, or 1 ms ahead of the test", () => {
  using node = new FakeProgram(busy);
  assertEquals(
    [node.run(11), node.clock.ns - START_NS],
    [undefined, 10 * 3000],
  );
  assertEquals(
    [node.run(9999), node.clock.ns - START_NS, node.events],
    [undefined, 344 * 3000, []],
  );
  assertEquals(node.program.isHeldUp(), true);
});

Deno.test("tracer: a program reads the clock from the vDSO, and its readings take time", () => {
  using node = new FakeProgram(function* (task, node) {
    yield* task.call("getpid");
    node.mapped.writeBigInt64LE(node.mapped.readBigInt64LE(4096) + 5n, 4096);
    yield* task.call("pause");
  });
  assertEquals([node.run(), node.clock.ns - START_NS], [FOREVER, 6005]);
});

Deno.test("tracer: a waiting program goes on at its timeout, with input, or after a signal", () => {
  using node = new FakeProgram(function* (task, node) {
    node.events.push(yield* task.call("nanosleep", [node.put(A, 1, 0)]));
    node.events.push(
      yield* task.call("read", [0], 2),
      `${node.theirs.get(0)!.file.take()}`,
    );
    node.events.push(yield* task.call("nanosleep", [A]));
    yield* task.call("pause");
  }, { runtime: jvm });
  node.clock.ns = node.run()!;
  assertEquals(
    [node.clock.ns - START_NS, node.program.isHeldUp()],
    [1e9 + 3000, false],
  );
  assertEquals(node.run(), FOREVER);
  node.program.write(Buffer.from("hi"));
  const descriptors = node.ours.size;
  node.run();
  assertEquals(
    [node.ours.size, node.log.includes("await hang-up")],
    [descriptors - 1, false],
  );
  node.program.askProbe();
  node.run(1);
  assertEquals(node.events, [0, 2, "hi", -4]);
});

Deno.test("tracer: input that is ready counts, even if the timeout is due too", () => {
  using node = new FakeProgram(function* (task, node) {
    node.events.push(yield* task.call("epoll_wait", [0, A, 1, 5], 1));
  });
  node.clock.ns = node.run()!;
  node.program.write(Buffer.from("hi"));
  node.run();
  assertEquals(node.events[0], 1);
});

Deno.test("tracer: a long write goes on within one turn, as Gyre empties the pipe", () => {
  using node = new FakeProgram(function* (task, node) {
    node.theirs.get(1)!.file.capacity = 4096;
    node.memory.fill("x", A, A + 5000);
    node.events.push(yield* task.call("write", [1, A, 5000]));
  });
  node.run();
  assertEquals(node.events.slice(0, 3), [
    `stdout ${"x".repeat(4096)}`,
    5000,
    `stdout ${"x".repeat(904)}`,
  ]);
});

Deno.test("tracer: the output before an error is not left for the next node", () => {
  using node = new FakeProgram(function* (task, node) {
    node.print(2, "last");
    yield* task.call("ptrace");
  });
  assertThrows(() => node.run(), Unsupported);
  assertEquals(node.events, ["stderr last"]);
});

Deno.test("tracer: an interpreter starts in no time and with no limit of calls, until it first waits", () => {
  using node = new FakeProgram(function* (task, node) {
    for (let i = 0; i < 20; i++) yield* task.call("getpid");
    yield* task.call("nanosleep", [node.put(A, 1, 0)]);
    yield* task.call("pause");
  }, { runtime: python });
  assertEquals(node.clock.ns = node.run(2)!, START_NS + 1e9);
  assertEquals([node.run(), node.clock.ns], [FOREVER, START_NS + 1e9 + 3000]);
});

Deno.test("tracer: the filter and stdin depend on the program and on the purpose of the run", () => {
  const start = (canPollInput: boolean, settings = {}) => {
    using node = new FakeProgram(busy, { canPollInput }, settings);
    node.run(1);
    node.program.endInput();
    const { filter } = node;
    node.run(1);
    return [
      stops(filter!, "write", 1),
      stops(filter!, "read", 0),
      node.theirs.get(0)!.flags,
      node.task(PID).resumed,
    ];
  };
  assertEquals(start(false), [false, true, 0, "continue"]);
  assertEquals(start(true), [false, false, NONBLOCK, "syscall"]);
  assertEquals(start(true, { reports: "unused" }), [
    true,
    false,
    NONBLOCK,
    "syscall",
  ]);
  assertEquals(start(false, { reports: "unused" }), [
    true,
    true,
    0,
    "continue",
  ]);
  assertEquals(start(true, INTERLEAVING), [true, true, 0, "continue"]);
  assertEquals(start(true, { favoursMain: true }), [true, true, 0, "continue"]);
});

Deno.test("tracer: a child inherits the filter, and a kill ends children first and frees everything", () => {
  using node = new FakeProgram(function* (task, node) {
    node.give(5);
    yield* task.call("timerfd_create", [], 5);
    yield* task.call("alarm");
    yield* node.start(task, 200, 0, function* (child) {
      yield* exec(child);
      yield* child.call("pause");
    });
    yield* task.call("pause");
  });
  assertEquals(node.run(), FOREVER);
  Object.assign(node.proc, {
    "100/stat": statLine("S", 20),
    "200/stat": statLine("S", 40),
  });
  const { program } = node;
  assertEquals(
    [
      program.cpuMs(),
      program.usage().threads,
      program.executables().length,
      program.coverage()?.machine,
    ],
    [60, 2, 2, "traced"],
  );
  const count = (call: string) =>
    node.log.filter((line) => line.startsWith(`injected ${call}`)).length;
  assertEquals([count("openat"), count("seccomp")], [2, 1]);
  node.takeLog();
  program.kill();
  assertEquals(
    [node.log, node.ours.size],
    [[
      "kill 200 9",
      "kill 100 9",
      "munmap 2 8192",
    ], 4],
  );
});

Deno.test("tracer: the end of a thread wakes its joiner, and its crash ends the process", () => {
  const runWith = (status: number) => {
    using node = new FakeProgram(function* (task, node) {
      yield* node.start(task, 200, THREAD, function* (thread) {
        yield* thread.call("nanosleep", [node.put(B, 1, 0)]);
        node.put(A, 0);
        task.isKilled = status !== 0;
        return status;
      });
      node.events.push(yield* task.call("futex", [node.put(A, 5), 0, 5]));
      yield* task.call("pause");
    });
    node.clock.ns = node.run()!;
    node.run();
    return node.events;
  };
  assertEquals(runWith(0), [0]);
  assertEquals(runWith(9), [{ code: null, signal: "SIGKILL" }]);
});

Deno.test("tracer: a program that kills itself is not resumed", () => {
  using node = new FakeProgram(function* (task) {
    yield* task.call("kill", [0, 9]);
  });
  node.run();
  assertEquals(node.events, [{ code: null, signal: "SIGKILL" }]);
});

Deno.test("tracer: faults of time and random instructions are emulated, and other signals are delivered", () => {
  using node = new FakeProgram(function* (task, node) {
    node.putHex(CODE_AT, "0f31 0f0bf1 0f0b90");
    task.signals.caught = signalSet(4, 5);
    yield stop(5);
    yield stop(11);
    yield stop(4);
    node.events.push(
      task.get("rdx") * 2 ** 32 + task.get("rax") - START_NS,
      task.get("rcx") > 0,
    );
    yield stop(4);
    yield STOP.callEnded;
    yield stop(11);
    return 11;
  });
  node.run();
  assertEquals(node.task(PID).delivered, [5, 4, 11]);
  assertEquals(node.events, [1009, true, { code: null, signal: "SIGSEGV" }]);
});

Deno.test("tracer: a breakpoint sends the program no signal, and Go's monitor gets none", () => {
  using node = new FakeProgram(
    function* (task, node) {
      yield* node.start(task, 200, THREAD, function* (monitor) {
        for (;;) {
          yield* monitor.call("nanosleep", [node.put(A, 0, 20_000)]);
          node.events.push(monitor.debugRegisters.size);
          monitor.debugRegisters.clear();
        }
      });
      task.set("rip", CODE_AT + 8);
      yield STOP.trap;
      yield* busy(task);
    },
    { runtime: go, lockSites: [[CODE_AT + 8]] },
    INTERLEAVING,
  );
  node.run(100);
  assertEquals(
    [node.task(PID).debugRegisters.get(848), node.task(PID).delivered],
    [CODE_AT + 8, []],
  );
  assertEquals(
    [node.program.coverage()?.locks, node.events.length],
    ["stopped", 1],
  );
});

Deno.test("tracer: a favoured main thread runs first, except that a write to stdout takes 1 ms", () => {
  using node = new FakeProgram(
    function* (task, node) {
      yield* node.start(task, 200, THREAD, function* (thread) {
        node.events.push("thread");
        yield* thread.call("pause");
      });
      for (let i = 0; i < 20; i++) yield* task.call("write", [2]);
      node.events.push("main");
      yield* task.call("write", [1]);
    },
    {},
    { favoursMain: true },
  );
  assertEquals(
    [node.run(), node.events],
    [START_NS + 20 * 3000 + 1e6, [
      "main",
      "thread",
    ]],
  );
});

Deno.test("tracer: ticks interrupt only a blocked write, and collect threads that were killed from outside", () => {
  using node = new FakeProgram(function* (task, node) {
    yield* node.start(task, 200, THREAD, busy);
    yield* node.start(task, 201, THREAD, busy);
    node.takeLog();
    node.task(200).isKilled = true;
    node.proc["100/task/100/stat"] = statLine("R", 0);
    yield* [undefined, undefined];
    node.task(201).isKilled = node.program.usage().threads === 2;
    Object.assign(node.proc, {
      "100/task/100/stat": statLine("S", 0),
      "100/syscall": "1",
    });
    yield undefined;
    task.enter("write", 1);
    task.set("rax", -512);
    yield STOP.interrupted;
  });
  assertEquals(node.run()! - node.clock.ns, 20e6);
  assertEquals(
    [node.log, node.program.usage().threads, node.program.isHeldUp()],
    [["interrupt 100"], 1, true],
  );
});

Deno.test("tracer: each process gets its runtime's signal for stacks, or that of its observer", () => {
  const ask = (runtime: typeof go | undefined, settings = {}) => {
    using node = new FakeProgram(busy, { runtime }, settings);
    node.run(1);
    node.takeLog();
    const { program } = node;
    program.askProbe();
    return [
      program.owesReport(),
      program.askForStacks(false),
      program.owesReport(),
      ...node.log,
    ];
  };
  const observed = { reports: "unused" };
  assertEquals(ask(undefined), [false, false, false]);
  assertEquals(ask(python), [false, true, false, "tgkill 100 100 6"]);
  assertEquals(ask(python, observed), [true, true, false, "tgkill 100 100 3"]);
  assertEquals(ask(go, observed), [false, true, false, "tgkill 100 100 3"]);
});

/** A Go program whose second thread runs a script, while the others wait. */
function withLoop(script: (task: Task, node: FakeProgram) => Script) {
  const own = [{ name: "main", start: CODE_AT, end: CODE_AT + 99 }];
  return new FakeProgram(function* (task, node) {
    node.proc["200/task/200/stat"] = statLine("R", 0);
    yield* node.start(task, 200, THREAD, (thread) => script(thread, node));
    yield* task.call("pause");
  }, { runtime: go, ownFunctions: () => own });
}

Deno.test("tracer: a thread that never stops is interrupted, stepped, and prints its own stack", () => {
  using node = withLoop(function* (task, node) {
    yield* [undefined, undefined];
    node.proc["200/task/200/stat"] = statLine("R", 6000);
    yield* [undefined, undefined, undefined];
    for (
      const status of [
        STOP.interrupted,
        STOP.trap,
        STOP.interrupted,
        STOP.trap,
        STOP.call,
      ]
    ) {
      node.events.push(task.resumed);
      yield status;
    }
    node.events.push("too far");
  });
  assertThrows(() => node.run(), EndlessLoop);
  node.takeLog();
  assertEquals(node.program.askForStacks(true), true);
  assertEquals(
    [node.log, node.events],
    [
      ["interrupt 200", `tgkill 100 200 ${SIGQUIT}`],
      ["continue", "step", "step", "step", "step"],
    ],
  );
});

Deno.test("tracer: a loop with system calls is preempted between two, and held up while a waiting thread prints", () => {
  using _ = stopClock();
  using node = withLoop(function* (task, node) {
    yield* task.call("nanosleep", [node.put(A, 2, 0)]);
    yield STOP.interrupted; // before it has got a core
    task.set("rip", CODE_AT + 1);
    yield* task.call("getpid");
    task.set("rip", CODE_AT + 2);
    yield STOP.interrupted;
    node.events.push("too far");
  });
  node.run();
  node.takeLog();
  node.task(PID).signals.ignored = signalSet(SIGQUIT);
  node.program.askForStacks(true);
  assertEquals([node.log, node.events], [[`tgkill 100 100 ${SIGQUIT}`], []]);
  assertEquals(node.task(200).get("rip"), CODE_AT + 2);
  assertEquals(node.run()! - node.clock.ns, 500_000);
});

Deno.test("tracer: Gyre waits for that preemption for at most 2 s of virtual or real time", () => {
  using clock = stopClock();
  const calls = (
    step: (task: Task, node: FakeProgram) => Generator<number>,
  ) => {
    using node = withLoop(function* (task, node) {
      yield* task.call("nanosleep", [node.put(A, 0, 0.9e9)]);
      for (;;) {
        node.events.push("step");
        yield* step(task, node);
      }
    });
    node.run();
    node.program.askForStacks(true);
    return node.events.length;
  };
  assertEquals(calls((task) => task.call("nanosleep", [A])), 2);
  assertEquals(calls((task) => (clock.skip(500), task.call("getpid"))), 4);
});

Deno.test("tracer: the order of threads and the random bytes come from separate streams of the seed", () => {
  using node = new FakeProgram(function* (task) {
    yield* task.call("getrandom", [A, 4]);
  });
  node.run();
  assertEquals(
    [node.purposes, node.memory.subarray(A, A + 4)],
    [[
      "threads",
      "entropy",
    ], firstRandomBytes(20).subarray(16)],
  ); // `execve` takes the first 16
});

Deno.test("tracer: a refused call counts as a probe once the program has made 50 more", () => {
  using node = new FakeProgram(function* (task) {
    yield* task.call("io_uring_setup");
    yield* busy(task);
  });
  const isProbeAfter = (
    calls: number,
  ) => (node.run(calls), (node.events[0] as Refusal).isProbe);
  assertEquals([isProbeAfter(52), isProbeAfter(1)], [false, true]);
});

Deno.test("tracer: whichever step of a start fails, no pipe stays open", () => {
  const callCounts = {
    pipe2: 3,
    open: 2,
    personality: 1,
    posix_spawn: 1,
    ptrace: 1,
  };
  for (const [name, count] of Object.entries(callCounts)) {
    for (let failing = 1; failing <= count; failing++) {
      using kernel = new Kernel();
      const libc = kernel.libc as unknown as Record<string, CallableFunction>;
      const call = libc[name]!;
      let calls = 0;
      libc[name] = (...args: unknown[]) =>
        ++calls === failing ? kernel.fail(1) : call(...args);

      let outputs: OutputPipes | undefined;
      assertThrows(() => {
        outputs = new OutputPipes();
        const settings = { env: {}, cwd: "/", outputs } as TraceSettings;
        new TracedProgram(["/bin/node"], hostFor([]), settings);
      });
      outputs?.close();
      const where = `call ${failing} of ${name}`;
      assertEquals([calls >= failing, kernel.ours.size], [true, 0], where);
    }
  }
});

Deno.test("tracer: it notes the files that a node opens, without a stop that takes time", () => {
  const outsideFiles = new OutsideFiles("/run", 0);
  using node = new FakeProgram(
    function* (task, { memory }) {
      memory.write("/log\0", A);
      memory.write("/lib\0", B);
      yield* task.call("openat", [0, A, OPEN.WRONLY]);
      yield* task.call("open", [B, OPEN.RDONLY, OPEN.WRONLY]);
    },
    {},
    { outsideFiles },
  );
  node.run();
  assertEquals(
    [[...outsideFiles.written], node.clock.ns],
    [["/log"], START_NS],
  );
});
