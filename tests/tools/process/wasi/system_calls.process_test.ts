/** The program's side of WebAssembly, on the test's own thread. */
import { assertEquals, assertThrows } from "@std/assert";
import { Buffer } from "node:buffer";
import { join } from "node:path";
import type { Memory } from "../../../../lib/tools/languages/shared/observer.ts";
import { Random } from "../../../../lib/util/random.ts";
import { Unsupported } from "../../../../lib/tools/process/guest.ts";
import { Recorder } from "../../../../lib/tools/process/recorder.ts";
import {
  Channel,
  type Launch,
  Turn,
  Value,
} from "../../../../lib/tools/process/wasi/channel.ts";
import { Disk } from "../../../../lib/tools/process/wasi/disk.ts";
import {
  hostCalls,
  replacesNative,
} from "../../../../lib/tools/process/wasi/host_calls.ts";
import { observe } from "../../../../lib/tools/process/wasi/observation.ts";
import {
  Killed,
  Scheduler,
} from "../../../../lib/tools/process/wasi/scheduler.ts";
import { File, OpenFile } from "../../../../lib/tools/process/wasi/shim.ts";
import { Input } from "../../../../lib/tools/process/wasi/streams.ts";
import { runProgram } from "../../../../lib/tools/process/wasi/system_calls.ts";
import { test } from "../../../support/permissions.ts";
import { replaced } from "../../../support/replaced.ts";
import { folderWith } from "../../../support/languages/fakes.ts";
import {
  assemble,
  call,
  type Code,
  ERRNO_AT,
  store,
  storeText,
} from "../../../support/process/assembler.ts";
import {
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
  write,
} from "../../../support/process/wasi_programs.ts";

const [BADF, INVAL, IO] = [8, 28, 29];
const FILE = 4;

/** A channel whose other side is a function. */
class LocalChannel extends Channel {
  turns: Turn[] = [];
  onTurn = () => {};

  override pass(turn: Turn) {
    this.turns.push(turn);
    this.onTurn();
  }
}

const compile = (code: Code) =>
  new WebAssembly.Module(assemble(code) as BufferSource);
/** Keeps the result of the last call at an address. */
const keep = (at: number) => store(at, { at: ERRNO_AT });

function run(
  code: Code,
  launch: Partial<Launch> = {},
  prepare = (_: LocalChannel) => {},
) {
  const channel = new LocalChannel();
  channel.set(Value.calls, 1000);
  prepare(channel);
  let memory: Buffer = Buffer.of();
  const settings = {
    module: compile(code),
    args: [],
    pid: 77,
    seed: 1,
    pace: undefined,
    ...launch,
  };
  const scheduler = new Scheduler(channel);
  const exitCode = runProgram(
    settings,
    scheduler,
    new Disk({ copiesHost: false }),
    (calls, system) => {
      const save = launch.observed &&
        observe(launch.observed, calls, system, scheduler);
      return () => {
        memory = Buffer.from(system.inst.exports.memory.buffer);
        save?.();
      };
    },
  );
  const int = (at: number) => memory.readInt32LE(at);
  return { channel, exitCode, memory, int, result: int(ERRNO_AT) };
}

test("wasi calls: a lock asks the test in an experiment, and the seed with interleaving", () => {
  const lock = call("gyre.hold", 0);
  const pace = { busyMs: 1, interleaves: true };
  assertEquals(run(lock, { asksAtLocks: true }).result, -1);
  const asked = run(
    call("gyre.hold", 5),
    { asksAtLocks: true },
    (channel) => channel.set(Value.holdNs, 9),
  );
  assertEquals(
    [asked.result, asked.channel.get(Value.place), asked.channel.turns],
    [9, 5, [Turn.atLock]],
  );
  const holds = (launch: Partial<Launch>) =>
    new Set(
      [1, 2, 3, 4, 5, 6].map((seed) => run(lock, { seed, ...launch })).map((
        { result, channel },
      ) => `${result > 0} ${channel.is(Value.wasHeld)}`),
    );
  assertEquals(holds({ pace }), new Set(["true true", "false false"]));
  assertEquals(
    holds({ pace: { ...pace, interleaves: false } }),
    new Set(["false false"]),
  );
});

test("wasi calls: a program in place of a native one gets its id and its variables, and reports addresses", () => {
  const channel = new LocalChannel();
  const memory = Buffer.alloc(20, "NAME....constructor.");
  const calls = hostCalls(
    77,
    { NAME: "été" },
    new Scheduler(channel),
    () => memory.buffer,
  );
  assertEquals(
    [
      calls.getpid(),
      calls.getenv(0, 4, 4, 3),
      `${memory.subarray(4, 8)}`,
      calls.getenv(8, 11, 0, 0),
    ],
    [77, 5, "ét.", -1],
  );
  calls.dial(0, 4);
  assertEquals(
    [`${Buffer.from(channel.dialled.read())}`, channel.turns],
    ["NAME", [Turn.full]],
  );
  assertEquals(
    ["gyre.getenv", "gyre.hold", "other.getenv"].map((name) =>
      replacesNative(compile([call("sched_yield"), call(name)]))
    ),
    [true, false, false],
  );
});

test("wasi calls: the environment is constant, except for the test's own variables", () => {
  const { memory, int } = run([
    call("environ_sizes_get", 8, 12),
    call("environ_get", 100, DATA_AT),
  ], { env: { A: "é" } });
  assertEquals(
    [int(8), memory.toString("utf8", DATA_AT, DATA_AT + int(12))],
    [4, "HOME=/tmp\0PWD=/tmp\0TMPDIR=/tmp\0A=é\0"],
  );
  assertEquals(
    [
      run(call("proc_exit", 259)).exitCode,
      run(call("clock_res_get", 0, 8)).int(8),
    ],
    [3, 1],
  );
});

test("wasi calls: one reading or poll fails when the test asks for stacks, or else the 101st write", () => {
  const ask = (channel: LocalChannel) => channel.set(Value.failsCall, 1);
  const reading = call("clock_time_get", 1, 0n, 8);
  const readings = run([reading, keep(40), reading], {}, ask);
  assertEquals([readings.int(40), readings.result], [IO, 0]);
  assertEquals(
    run(poll("stdin"), {}, (channel) => channel.onTurn = () => ask(channel))
      .result,
    IO,
  );
  const writes = (count: number, prepare = ask) =>
    run(Array(count).fill(write(STDOUT, DATA_AT, 1)), {}, prepare);
  assertEquals([writes(100).result, writes(101, () => {}).result], [0, 0]);
  const { result, int } = writes(101);
  assertEquals([result, int(RESULT_AT)], [IO, 2 ** 31 - 1]);
});

test("wasi calls: a poll of another descriptor ends at once, with an error if that is not open", () => {
  const pollOf = (type: number, fd: number) => {
    const code = [
      store(128, 7),
      store(136, type),
      store(144, fd),
      store(EVENTS_AT + 24, 9),
      call("poll_oneoff", 128, EVENTS_AT, 1, RESULT_AT),
    ];
    const { memory, int } = run(
      code,
      {},
      (channel) => channel.stdin.write(Buffer.from("abc")),
    );
    return [
      int(EVENTS_AT),
      memory[EVENTS_AT + 8],
      memory[EVENTS_AT + 10],
      int(EVENTS_AT + 16),
      int(EVENTS_AT + 24),
    ];
  };
  assertEquals(
    [pollOf(1, STDIN), pollOf(2, STDIN), pollOf(1, 9)],
    [[7, 0, 1, 3, 0], [7, 0, 2, 0, 0], [7, BADF, 1, 0, 0]],
  );
  assertEquals(run(call("poll_oneoff", 0, 0, 0, 0)).result, INVAL);
});

test("wasi calls: open files and memory are measured, and the size of stdin counts requests for the probe", () => {
  const { channel, int } = run(
    [
      open("tmp/a"),
      open("var/log/b"),
      open("missing/c"),
      open("tmp/d"),
      call("fd_close", FILE),
      call("fd_close", 99),
      call("fd_filestat_get", STDIN, 200),
      call("fd_filestat_get", STDOUT, 300),
      call("fd_fdstat_set_flags", STDIN, 4),
      call("fd_fdstat_get", STDIN, 400),
    ],
    {},
    (channel) => channel.set(Value.reports, 6),
  );
  assertEquals(
    [channel.get(Value.openFiles), channel.get(Value.memoryBytes)],
    [2, 2 ** 20],
  );
  assertEquals([int(232), int(332), int(402)], [6, 0, 4]);
});

test("wasi calls: /dev has the streams, random bytes from the seed, and a sink", () => {
  const random = new Random(1, "devices");
  const { memory } = run([open("dev/urandom"), read(FILE)]);
  assertEquals(
    [...memory.subarray(DATA_AT, DATA_AT + 2)],
    [random.int(256), random.int(256)],
  );
  assertEquals(run([open("dev/null"), print(FILE, "abc")]).int(RESULT_AT), 3);
  assertEquals(run([open("dev/null"), read(FILE)]).int(RESULT_AT), 0);
  assertEquals(
    run([open("dev/stderr"), print(FILE, "abc")]).channel.stderr.length,
    3,
  );
});

test("wasi calls: a killed program can't block again", () => {
  const channel = new LocalChannel();
  channel.onTurn = () => channel.set(Value.killed, 1);
  for (let i = 0; i < 2; i++) {
    assertThrows(() => new Scheduler(channel).wait(0), Killed);
  }
  assertEquals(channel.turns, [Turn.waiting]);
});

test("wasi calls: an observer gets each buffer of a write to stdout", () => {
  const calls: unknown[] = [];
  const recorder = {
    add: (...args: unknown[]) => calls.push(args),
    save: (path: string) => calls.push(path),
  };
  const of = (_runtime: unknown, _path: string, memory: Memory) => {
    calls.push([memory.start, memory.end, memory.word(DATA_AT)]);
    return recorder as unknown as Recorder;
  };
  using _ = replaced(Recorder, { of });
  const buffers = [
    storeText(DATA_AT, "abc"),
    [DATA_AT, 1, DATA_AT + 1, 2].map((value, i) => store(64 + 4 * i, value)),
  ];
  const observed = {
    path: join(folderWith({ module: "" }), "module"),
    reports: "reports",
  };
  const { channel } = run([
    print(STDERR, "x"),
    buffers,
    call("fd_write", STDOUT, 64, 2, 8),
    call("fd_write", STDOUT, 64, 0, 8),
  ], { observed });
  const writer = { args: [STDOUT, 64, 2, 8] };
  assertEquals(calls, [
    [0, 2 ** 20, 0x636261],
    [writer, "a"],
    [writer, "bc"],
    join("reports", "module.json"),
  ]);
  assertEquals([channel.stdout.length, channel.stderr.length], [3, 1]);
});

test("wasi calls: an observer reads the counters at each pause, and sees the exit", () => {
  const calls: unknown[] = [];
  const recorder = {
    addExit: () => calls.push("exit"),
    sample: (us: number) => calls.push(us),
    save: (_path: string, us: number) => calls.push(`saved at ${us}`),
  };
  using _ = replaced(Recorder, { of: () => recorder as unknown as Recorder });
  const path = join(folderWith({ module: "" }), "module");
  const observed = { path, reports: "reports" };
  run([call("proc_exit", 1)], { observed }, (channel) => {
    channel.set(Value.calls, 0);
    channel.set(Value.sliceUs, 7);
  });
  assertEquals(calls, [7, "exit", "saved at 7"]);
});

test("wasi disk: a file grows with zeros, and reuses its room", () => {
  const disk = new Disk({ copiesHost: false });
  const file = new File([]);
  const fd = disk.adopt(new OpenFile(file), 0);
  fd.fd_pwrite(Uint8Array.of(1, 2), 1n);
  fd.fd_write(Uint8Array.of(3));
  assertEquals([fd.fd_allocate(3n, 1n), [...file.data]], [0, [3, 1, 2, 0]]);
  const { buffer } = file.data;
  fd.fd_allocate(0n, 7n);
  assertEquals([file.data.length, file.data.buffer === buffer], [7, true]);
  fd.fd_filestat_set_size(1n);
  assertEquals([...file.data], [3]);
});

test("wasi disk: only the files that still exist count against its limit", () => {
  const disk = new Disk({ copiesHost: true });
  assertEquals(disk.env, { PWD: "/gyre-run", TMPDIR: "/gyre-run" });
  const growNew = (mib: number) => {
    const file = new File([]);
    disk.grow(file, mib * 2 ** 20);
    return file;
  };
  growNew(200);
  disk.root.dir.contents.set("kept", growNew(100));
  growNew(156);
  assertThrows(
    () => growNew(157),
    Unsupported,
    "stores more than 256 MiB in files",
  );
});

test("wasi disk: a copy of the machine has its own empty /proc, /sys and working directory", () => {
  const { contents } = new Disk({ copiesHost: true }).root.dir;
  assertEquals([...contents.keys()].sort(), ["gyre-run", "proc", "sys", "tmp"]);
});

test("wasi disk: writes count against the limit", () => {
  const fd = new Disk({ copiesHost: false }).adopt(
    new OpenFile(new File([])),
    0,
  );
  const end = 2n ** 28n;
  fd.fd_seek(end, 0);
  assertThrows(() => fd.fd_write(Uint8Array.of(1)), Unsupported);
  assertThrows(() => fd.fd_pwrite(Uint8Array.of(1), end), Unsupported);
});

test("wasi calls: a stream accepts flags", () => {
  const stdin = new Input(new Scheduler(new Channel()));
  assertEquals(
    [
      stdin.fd_fdstat_set_flags(4),
      stdin.fd_fdstat_get().ret,
      stdin.awaitInput(),
    ],
    [0, 0, false],
  );
});
