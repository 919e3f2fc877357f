/** WebAssembly programs as guests. `tests/tools/process/wasi/wasi.system.ts` has the tests that need Go, or take long. */
import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { match, notDeepEqual } from "node:assert/strict";
import { Buffer } from "node:buffer";
import { HOLD_IMPORT } from "../../../../lib/tools/languages/runtime.ts";
import {
  type Guest,
  Unsupported,
} from "../../../../lib/tools/process/guest.ts";
import type { NodeExperiment } from "../../../../lib/tools/process/lock_experiment.ts";
import { firstProcessId } from "../../../../lib/tools/process/process_ids.ts";
import { drawVariant } from "../../../../lib/tools/process/start_variants.ts";
import {
  MachineError,
  type ProcessExit,
} from "../../../../lib/tools/process/machine.ts";
import {
  NodeClock,
  READING_NS,
} from "../../../../lib/tools/process/node_clock.ts";
import { openMachine } from "../../../../lib/tools/process/open_machine.ts";
import { problemWithProgram } from "../../../../lib/tools/process/program_file.ts";
import { openWasiGuests } from "../../../../lib/tools/process/wasi/wasi_guests.ts";
import { Random } from "../../../../lib/util/random.ts";
import { test } from "../../../support/permissions.ts";
import {
  assemble,
  call,
  type Code,
  ERRNO_AT,
  forever,
  growMemory,
  HEADER,
  TRAP,
} from "../../../support/process/assembler.ts";
import {
  CAT,
  CLOCK,
  copy,
  DATA_AT,
  EVENTS_AT,
  open,
  poll,
  print,
  read,
  RESULT_AT,
  STDERR,
  STDIN,
  STDOUT,
  withProgram,
  write,
} from "../../../support/process/wasi_programs.ts";

const CALLS = 1000;
const FILE = 4;
const NONBLOCK = 4;
const AGAIN = 6;

/** A guest, and all that it has done. */
interface Observed {
  guest: Guest;
  clock: NodeClock;
  stdout: Buffer;
  stderr: string;
  exit?: ProcessExit;
}
type Start = (
  options?: {
    node?: string;
    seed?: number;
    args?: string[];
    experiment?: NodeExperiment | undefined;
  },
) => Observed;

/** Runs one test of a program. `use` may start it several times. */
function withGuests<T>(
  code: Code | Uint8Array,
  use: (start: Start) => T,
): Promise<T> {
  return withProgram(code, async (file) => {
    const guests = await openWasiGuests(file);
    const started: Guest[] = [];
    const start: Start = ({ seed = 1, experiment, ...options } = {}) => {
      const clock = new NodeClock(Date.UTC(2024, 0, 1));
      const guest = guests.create(
        { file, ...options },
        {
          clock,
          experiment,
          processId: firstProcessId(0, started.length),
          variant: drawVariant(seed, started.length, false),
          random: (purpose) => new Random(seed, purpose),
          output: (bytes) => seen.stdout = Buffer.concat([seen.stdout, bytes]),
          log: (bytes) => seen.stderr += new TextDecoder().decode(bytes),
          refused() {},
          exited: (exit) => seen.exit = exit,
        },
      );
      const seen: Observed = { guest, clock, stdout: Buffer.of(), stderr: "" };
      started.push(guest);
      return seen;
    };
    try {
      return use(start);
    } finally {
      for (const guest of started) guest.kill();
      guests.close();
    }
  });
}

/** Runs a program until it first waits or ends. */
function runOnce(
  code: Code,
  options?: Parameters<Start>[0],
): Promise<Observed> {
  return withGuests(code, (start) => {
    const node = start(options);
    node.guest.run(CALLS);
    return node;
  });
}

test("wasi: a read blocks until input arrives, and returns nothing at its end", () =>
  withGuests([copy(STDIN), copy(STDIN)], (start) => {
    const node = start();
    assertEquals(node.guest.run(CALLS), Infinity);
    node.guest.write(Buffer.from("one\n"));
    assertEquals(node.guest.run(CALLS), Infinity);
    assertEquals(node.exit, undefined);
    node.guest.endInput();
    node.guest.run(CALLS);
    assertEquals(String(node.stdout), "one\n");
    assertEquals(node.exit, { code: 0, signal: null });
  }));

test("wasi: a lock is asked for its place only in an experiment", async () => {
  const code = [call("gyre.hold", 0), write(STDOUT, ERRNO_AT, 4)];
  const answerIn = async (experiment?: NodeExperiment) =>
    (await runOnce(code, { experiment })).stdout.readInt32LE();
  assertEquals(await answerIn(), 0);
  assertEquals(await answerIn({} as NodeExperiment), HOLD_IMPORT.askPlace);
});

test("wasi: a read doesn't block after the program sets NONBLOCK", async () => {
  const { exit } = await runOnce([
    call("fd_fdstat_set_flags", STDIN, NONBLOCK),
    read(STDIN),
    call("proc_exit", { at: ERRNO_AT }),
  ]);
  assertEquals(exit?.code, AGAIN);
});

test("wasi: a program may yield for long, unless it ignores input that it must poll for", async () => {
  const nonblock = call("fd_fdstat_set_flags", STDIN, NONBLOCK);
  const yields = call("sched_yield");
  const run = (code: Code, input: Uint8Array) =>
    withGuests(code, (start) => {
      const { guest } = start();
      guest.write(input);
      if (input.length > 0) guest.endInput();
      guest.run(10 * CALLS);
    });
  await run(forever(yields), Buffer.of(1));
  await run([nonblock, forever(yields)], Buffer.of());
  await run([nonblock, forever(yields, read(STDIN))], Buffer.of(1));
  await assertRejects(
    () => run([nonblock, forever(yields)], Buffer.of(1)),
    Unsupported,
  );
});

test("wasi: input and output may be larger than a pipe", async () => {
  const input = Buffer.from("0123456789".repeat(100_000));
  await withGuests(CAT, (start) => {
    const node = start();
    node.guest.write(input);
    assertEquals(node.guest.run(CALLS), Infinity);
    assert(node.stdout.equals(input));
  });
  const { stdout } = await runOnce(write(STDOUT, DATA_AT, input.length));
  assertEquals(stdout.length, input.length);
});

test("wasi: a program doesn't get the unread input of an earlier one", async () => {
  await withGuests([], (start) => {
    const { guest } = start();
    guest.write(Buffer.from("unread"));
    guest.endInput();
    guest.run(CALLS);
  });
  const { stdout, exit } = await runOnce(copy(STDIN));
  assertEquals([stdout.length, exit], [0, undefined]);
});

test("wasi: a program that never waits stops after its system calls", () =>
  withGuests(forever(print(STDOUT, "x")), (start) => {
    const node = start();
    assertEquals(
      [node.guest.run(3), node.guest.run(2)],
      [undefined, undefined],
    );
    assertEquals(String(node.stdout), "xxxxx");
  }));

test("wasi: both clocks are the node's, and readings move them", async () => {
  const { stdout, clock } = await runOnce([
    call("clock_time_get", CLOCK.monotonic, 0n, DATA_AT),
    call("clock_time_get", CLOCK.wall, 0n, DATA_AT + 8),
    write(STDOUT, DATA_AT, 16),
  ]);
  const expected = new NodeClock(Date.UTC(2024, 0, 1));
  assertEquals(stdout.readBigUInt64LE(0), BigInt(expected.read()));
  assertEquals(stdout.readBigUInt64LE(8), expected.readWall());
  assertEquals(
    clock.ns,
    new NodeClock(Date.UTC(2024, 0, 1)).ns + 2 * READING_NS,
  );
});

test("wasi: a poll ends with its first timeout, or with input", async () => {
  const { ns, wallOffsetNs } = new NodeClock(Date.UTC(2024, 0, 1));
  const absolute = BigInt(ns + 700) + wallOffsetNs;
  const code = [
    poll(
      { ns: 900n },
      { ns: absolute, clock: CLOCK.wall, absolute: true },
      "stdin",
    ),
    write(STDOUT, RESULT_AT, 1),
    write(STDOUT, EVENTS_AT, 1),
  ];
  const ready = (wake: (node: Observed) => void) =>
    withGuests(code, (start) => {
      const node = start();
      assertEquals(node.guest.run(CALLS), ns + 700);
      node.clock.ns += 699;
      assertEquals(node.guest.run(CALLS), ns + 700);
      wake(node);
      node.guest.run(CALLS);
      const [count, first] = node.stdout;
      return { count, first };
    });
  assertEquals(await ready(({ clock }) => clock.ns++), { count: 1, first: 1 });
  assertEquals(await ready(({ clock }) => clock.ns += 201), {
    count: 2,
    first: 0,
  });
  assertEquals(await ready(({ guest }) => guest.write(Buffer.of(1))), {
    count: 1,
    first: 2,
  });
});

test("wasi: the seed decides the random bytes", async () => {
  const code = [call("random_get", DATA_AT, 16), write(STDOUT, DATA_AT, 16)];
  const bytes = async (seed: number) => (await runOnce(code, { seed })).stdout;
  assertEquals(await bytes(1), await bytes(1));
  notDeepEqual(await bytes(1), await bytes(2));
});

test("wasi: a program gets its arguments", async () => {
  const { stdout } = await runOnce([
    call("args_sizes_get", DATA_AT, RESULT_AT),
    call("args_get", EVENTS_AT, DATA_AT),
    write(STDOUT, DATA_AT, { at: RESULT_AT }),
  ], { args: ["größe", ""] });
  assertEquals(String(stdout), "node.wasm\0größe\0\0");
});

test("wasi: files survive a restart, and other nodes and tests don't see them", async () => {
  const code = [open("tmp/log"), copy(FILE), print(FILE, "ab"), read(STDIN)];
  const contents = (...ids: string[]) =>
    withGuests(code, (start) =>
      ids.map((id) => {
        const node = start({ node: id });
        node.guest.run(CALLS);
        node.guest.kill();
        return String(node.stdout);
      }));
  assertEquals(await contents("n0", "n0", "n1", "n0"), ["", "ab", "", "abab"]);
  assertEquals(await contents("n0", "n1"), ["", ""]);
});

test("wasi: appends go to the end of a file, also after another descriptor has written", async () => {
  const { stdout } = await runOnce([
    [open("log"), open("log"), open("log")],
    [print(FILE, "a"), print(FILE + 1, "b"), print(FILE, "c")],
    copy(FILE + 2),
  ]);
  assertEquals(String(stdout), "abc");
});

test("wasi: the numbers of files don't depend on earlier tests", async () => {
  const code = [
    open("log"),
    call("fd_filestat_get", FILE, DATA_AT),
    write(STDOUT, DATA_AT, 64),
  ];
  assertEquals((await runOnce(code)).stdout, (await runOnce(code)).stdout);
});

test("wasi: an exit has its code, and a trap is logged with its place", async () => {
  const exited = await runOnce([print(STDERR, "bye"), call("proc_exit", 3)]);
  assertEquals(
    [exited.exit, exited.stderr],
    [{ code: 3, signal: null }, "bye"],
  );
  const trapped = await runOnce(TRAP);
  assertEquals(trapped.exit, { code: null, signal: "SIGABRT" });
  match(trapped.stderr, /^RuntimeError: unreachable\n +at .*wasm-function/m);
  const outside = await runOnce(call("random_get", 2 ** 30, 1));
  assertEquals(outside.exit, trapped.exit);
});

test("wasi: sockets, unknown calls, and too much memory or disk are unsupported", async () => {
  const actions: [Code, string][] = [
    [call("sock_accept", FILE, 0, RESULT_AT), "uses a network socket"],
    [call("fork"), "imports fork, which WASI preview 1 doesn't have"],
    [
      [growMemory(2 ** 14), call("sched_yield")],
      "uses more than 1024 MiB of memory",
    ],
    [
      [open("log"), call("fd_filestat_set_size", FILE, 2n ** 40n)],
      "stores more than 256 MiB in files",
    ],
  ];
  for (const [code, action] of actions) {
    await withGuests(code, (start) => {
      assertThrows(() => start().guest.run(CALLS), Unsupported, action);
    });
  }
});

test("wasi: a file that is no WASI program is refused in one line", async () => {
  const files: [Code | Uint8Array, string][] = [
    [call("gojs.runtime.wasmExit"), "use GOOS=wasip1 instead of GOOS=js"],
    [call("wasi.thread-spawn"), "uses threads"],
    [call("sock_open"), "uses network sockets"],
    [call("go.custom"), "imports go.custom"],
    [call("env.abort"), "imports env.abort"],
    [assemble([], "_initialize"), "doesn't export _start"],
    [assemble(CAT).subarray(0, -1), "is not valid WebAssembly"],
    [
      Uint8Array.of(...HEADER.slice(0, 4), 13, 0, 1, 0),
      "is a WebAssembly component",
    ],
  ];
  for (const [file, problem] of files) {
    const { message } = await assertRejects(
      () => withProgram(file, (bin) => openMachine({ bin, seed: 1 })),
      MachineError,
      problem,
    );
    assert(!message.includes("\n"));
  }
});

test("wasi: a .wasm file needs the magic number, but no permission to execute", async () => {
  assertEquals(await withProgram([], problemWithProgram), undefined);
  const problem = await withProgram(new Uint8Array(), problemWithProgram);
  match(problem!, /is not WebAssembly/);
});

test("wasi: a machine runs a program in real and in virtual time", () =>
  withProgram(CAT, async (bin) => {
    for (const pace of [undefined, { busyMs: 0, interleaves: false }]) {
      const machine = await openMachine({ bin, seed: 1, pace });
      const { promise, resolve } = Promise.withResolvers<string>();
      const node = await machine.start({ file: bin, onLine: resolve });
      node.send("hello");
      assertEquals(await promise, "hello");
      await node.stop();
      machine.time.stop();
      machine.close();
    }
  }));

test("wasi: only a program that isn't built for wasip1 is told to be", async () => {
  for (const isWasi of [false, true]) {
    const code = [call("env.abort"), isWasi ? call("sched_yield") : []];
    const { message } = await assertRejects(
      () => withProgram(code, (bin) => openMachine({ bin, seed: 1 })),
      MachineError,
    );
    assertEquals(message.endsWith("build it for wasip1"), !isWasi);
  }
});

test("wasi: signal.Notify is blamed only if a Go program has it, and keeps yielding", async () => {
  const yields = [
    call("fd_fdstat_set_flags", STDIN, NONBLOCK),
    forever(call("sched_yield")),
  ];
  const cases: [string, Code, boolean][] = [
    ["go:buildid os/signal.Notify", yields, true],
    ["go:buildid", yields, false],
    ["os/signal.Notify", yields, false],
    ["go:buildid os/signal.Notify", call("sock_accept", FILE, 0, 0), false],
  ];
  for (const [symbols, code, isBlamed] of cases) {
    const customSection = [0, symbols.length + 1, 0, ...Buffer.from(symbols)];
    await withGuests(
      Uint8Array.of(...assemble(code), ...customSection),
      (start) => {
        const { guest } = start();
        guest.write(Buffer.of(1));
        const { message } = assertThrows(
          () => guest.run(10 * CALLS),
          Unsupported,
        );
        assertEquals(message.includes("signal.Notify"), isBlamed, symbols);
      },
    );
  }
});
