/** The parts of the tracer that use real files, on the fake kernel. */
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { assertEquals, assertThrows } from "@std/assert";
import type { Runtime } from "../../../../lib/tools/languages/runtime.ts";
import type { Memory } from "../../../../lib/tools/languages/shared/observer.ts";
import {
  findRefusedCall,
  tracedGuests,
  tryBreakpoint,
} from "../../../../lib/tools/process/native/traced_guests.ts";
import { Recorder } from "../../../../lib/tools/process/recorder.ts";
import { test } from "../../../support/permissions.ts";
import { replaced } from "../../../support/replaced.ts";
import {
  Kernel,
  PID,
  type Script,
  STOP,
  stop,
  type Task,
} from "../../../support/process/fake_kernel.ts";
import {
  A,
  CODE_AT,
  exec,
  STACK_AT,
} from "../../../support/process/fake_node.ts";
import { FakeProgram, hostFor } from "../../../support/process/fake_program.ts";

/** Returns a kernel whose first process starts a program, and then has some stops. */
function kernelWith(...stops: number[]) {
  const kernel = new Kernel();
  kernel.task(PID).script = (function* () {
    yield* exec(kernel.task(PID));
    yield* stops;
  })();
  const { syscall } = kernel.libc;
  // Gyre copies one of its own descriptors.
  kernel.libc.syscall = (call, a, b, c) =>
    syscall(call === 438n && a === b ? 434n : call, a, b, c);
  return kernel;
}

test("traced guests: a program runs in the run's folder, which its log hides, and nothing is left", () => {
  using kernel = kernelWith();
  const events: unknown[] = [];
  const guests = tracedGuests({ busyMs: 0, interleaves: false }, { core: 0 });
  const cwd = guests.cwd!;
  const guest = guests.create({
    file: "/bin/node",
    args: ["x"],
    env: { ADDED: "1" },
    probe: {
      variables: (env) => ({ ...env, PROBED: env["ADDED"] }),
      takes: () => false,
    },
  }, hostFor(events));
  const [words, variables] = kernel.spawned;
  assertEquals(words!.slice(-2), ["/bin/node", "x"]);
  assertEquals(
    variables!.filter((pair) => /^(TMPDIR|ADDED|PROBED)=/.test(pair)).sort(),
    ["ADDED=1", "PROBED=1", `TMPDIR=${cwd}`],
  );
  kernel.theirs.get(2)!.file.add(`in ${basename(join(cwd, ".."))}`);
  guest.run(0);
  guest.kill();
  guests.close();
  assertEquals(
    [events, kernel.ours.size, existsSync(cwd)],
    [["stderr in gyre-run-XXXXXX"], 0, false],
  );
  assertEquals(
    kernel.log.filter((line) => /^(affinity|chdir|timer_delete)/.test(line)),
    ["affinity 10", `chdir ${cwd}`, "timer_delete 8", "affinity 1000001010"],
  );
});

test("traced guests: a trial finds the system call that the kernel refuses", () => {
  const find = (change: (kernel: Kernel) => unknown) => {
    using kernel = kernelWith();
    change(kernel);
    return [
      findRefusedCall(),
      kernel.ours.size,
      kernel.spawned[0]?.slice(-3).join(" "),
    ];
  };
  assertEquals(find(() => {}), [undefined, 0, "/bin/sh -c :"]);
  assertEquals(find((kernel) => kernel.injected["seccomp"] = -1), [
    "seccomp",
    0,
    "/bin/sh -c :",
  ]);
  assertEquals(find((kernel) => kernel.libc.syscall = () => -1), [
    "pidfd_getfd",
    0,
    undefined,
  ]);
  assertThrows(
    () => find((kernel) => kernel.libc.posix_spawn = () => 12),
    Error,
    "posix_spawn",
  );
});

test("traced guests: a machine has breakpoints only if one stops a thread", () => {
  const triggers = (status: number) => {
    using kernel = kernelWith(status);
    const result = tryBreakpoint();
    assertEquals(kernel.task(PID).debugRegisters.get(848), CODE_AT);
    return result;
  };
  assertEquals([STOP.trap, STOP.call, stop(11)].map(triggers), [
    true,
    false,
    false,
  ]);
});

/** Runs an observed program until it waits, and kills it. Returns its time, and the calls of its recorders. */
function observe(
  script: (task: Task, node: FakeProgram) => Script,
  interleaves = false,
) {
  const calls: unknown[] = [];
  const recorder = {
    add: (...args: unknown[]) => calls.push(args),
    sample: () => calls.push("sample"),
    addExit: () => calls.push("exit"),
    undo: () => calls.push("undo"),
    save: (path: string) => calls.push(path),
  };
  const of = (_: Runtime | undefined, program: string, memory: Memory) => {
    calls.push([
      program,
      memory.start,
      memory.end,
      memory.word(A),
      `${memory.read(A, 1)}`,
    ]);
    return recorder as unknown as Recorder;
  };
  using _ = replaced(Recorder, { of });
  using node = new FakeProgram(
    script,
    {},
    { reports: "reports", pace: { busyMs: 0, interleaves } },
  );
  node.memory.write("hi", A);
  const startNs = node.clock.ns;
  node.run();
  node.program.askForStacks(false);
  node.program.kill();
  return { calls, stops: (node.clock.ns - startNs) / 3000 };
}

const OPENED = ["/proc/100/exe", 0xf000, 0x11000, 0x6968, "h"];
const WRITTEN = [{ instruction: CODE_AT, stack: STACK_AT }, "hi"];
const REPORT = join("reports", "100.json");

test("observation: writes to stdout are recorded, and take time only if they would anyway", () => {
  function* script(task: Task): Script {
    yield* task.call("write", [1, A, 2]);
    yield* task.call("write", [1, A, 2]);
    yield* task.call("write", [3, A, 2]);
    yield* task.call("read", [1]);
  }
  assertEquals(observe(script), {
    calls: [OPENED, WRITTEN, WRITTEN, "sample", REPORT],
    stops: 2,
  });
  assertEquals(observe(script, true).stops, 4);
  const stopsAt = (size: number) =>
    observe((task) => task.call("write", [1, A, size], 0)).stops;
  assertEquals([stopsAt(4096), stopsAt(4097)], [0, 1]);
});

test("observation: a program's counters are read once it waits, even before its first write", () => {
  assertEquals(observe((task) => task.call("read", [1])).calls, [
    OPENED,
    "sample",
    REPORT,
  ]);
});

test("observation: a blocked write counts once, a new program starts anew, and an exit writes the report", () => {
  const { calls } = observe(function* (task, node) {
    yield* task.call("write", [1, A, 2]);
    yield STOP.interrupted;
    yield* exec(task);
    yield* task.call("write", [1, A, 2]);
    yield* task.call("exit_group");
    node.memory.fill(0);
  });
  assertEquals(calls, [OPENED, WRITTEN, OPENED, WRITTEN, "exit", REPORT]);
  const blocked = (fd: number) =>
    observe(function* (task) {
      yield* task.call("write", [1, A, 2]);
      task.enter("write", fd);
      task.set("rax", -512);
      yield STOP.interrupted;
    }).calls.includes("undo");
  assertEquals([blocked(1), blocked(2)], [true, false]);
});
