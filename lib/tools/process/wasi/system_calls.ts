/**
 * Runs a WebAssembly program with WASI's system calls. A WASI library provides
 * most calls. Gyre replaces those for time, input and random bytes, so that the
 * seed determines a run.
 */
import { Buffer } from "node:buffer";
import { Random } from "../../../util/random.ts";
import { HOLD_IMPORT, type Variables } from "../../languages/runtime.ts";
import { Unsupported } from "../guest.ts";
import { HOLD_AT_LOCK_ONE_IN, Holds } from "../holds.ts";
import { callNamed, type Calls } from "./calls.ts";
import { type Launch, Value } from "./channel.ts";
import type { Disk } from "./disk.ts";
import { hostCalls } from "./host_calls.ts";
import { createDevices } from "./devices.ts";
import { poll } from "./poll.ts";
import type { Scheduler } from "./scheduler.ts";
import { WASI, wasi, WASIProcExit } from "./shim.ts";
import { Input, Output } from "./streams.ts";

const MAX_MEMORY_MIB = 1024;
/**
 * The name and the environment are constant, so that runs don't depend on a
 * path or a shell.
 */
const PROGRAM_NAME = "node.wasm";
const ENVIRONMENT = { HOME: "/tmp" };
/** The amount by which a successful call changes the number of open files. */
const OPEN_FILE_CHANGES: Readonly<Record<string, number>> = {
  path_open: 1,
  fd_close: -1,
};
/**
 * To get a program's stacks, Gyre makes its next reading of the clock fail. If
 * the program writes this often without such a reading, a write fails instead.
 */
const MAX_LATE_WRITES = 100;
/** No write can be this long. */
const IMPOSSIBLE_COUNT = 2 ** 31 - 1;
const OK = wasi.ERRNO_SUCCESS;

/**
 * Starts to observe a program, by replacing entries of `calls`. Returns a
 * function that is called when the program ends.
 */
export type Observe = (calls: Calls, system: WASI) => () => void;

/**
 * Runs a program to its end, and returns its exit code.
 *
 * @throws {Unsupported | Killed} Any other error is a trap.
 */
export function runProgram(
  launch: Launch,
  scheduler: Scheduler,
  disk: Disk,
  observe?: Observe,
): number {
  const { module, args, pid, seed } = launch;
  const env = { ...disk.env, ...launch.env };
  const system = createSystem(args, env, scheduler, disk);
  const dev = createDevices(system.fds, new Random(seed, "devices"));
  disk.root.dir.contents.set("dev", dev);
  const calls = {
    ...system.wasiImport,
    ...clockCalls(system, scheduler),
    ...writeCalls(system, scheduler),
    ...descriptorCalls(system, disk),
    ...processCalls(system, new Random(seed, "bytes")),
  };
  checkImports(module, calls);
  const endObservation = observe?.(calls, system);
  const instance = new WebAssembly.Instance(module, {
    wasi_snapshot_preview1: metered(calls, system, scheduler),
    [HOLD_IMPORT.module]: {
      [HOLD_IMPORT.name]: holdCall(launch, scheduler),
      ...hostCalls(pid, env, scheduler, () => memoryOf(system).buffer),
    },
  });
  try {
    // The library's type demands the exports `memory` and `_start`, which the
    // type of an instance can't promise.
    return system.start(instance as unknown as Parameters<WASI["start"]>[0]);
  } finally {
    endObservation?.();
  }
}

/** @throws {Unsupported} The program imports a call that is not in `calls`. */
function checkImports(program: WebAssembly.Module, calls: Calls): void {
  for (const { module, name } of WebAssembly.Module.imports(program)) {
    if (module === HOLD_IMPORT.module || Object.hasOwn(calls, name)) continue;
    throw new Unsupported(`imports ${name}, which WASI preview 1 doesn't have`);
  }
}

function createSystem(
  args: readonly string[],
  env: Variables,
  scheduler: Scheduler,
  disk: Disk,
): WASI {
  const variables = Object.entries({ ...ENVIRONMENT, ...env })
    .map((pair) => pair.join("="));
  const { stdout, stderr } = scheduler.channel;
  const fds = [
    new Input(scheduler),
    new Output(scheduler, stdout),
    new Output(scheduler, stderr),
    disk.root,
  ];
  return new WASI([PROGRAM_NAME, ...args], variables, fds, { debug: false });
}

/**
 * Returns the function that a program calls before each lock, to learn for how
 * many ns its thread must wait there. It doesn't count as a system call, so an
 * endless loop around a lock is still noticed.
 */
function holdCall(
  { seed, pace, asksAtLocks }: Launch,
  scheduler: Scheduler,
): (place: number) => number {
  if (asksAtLocks) {
    // The program passes 0 first. Only if the answer is `askPlace` does it work
    // out the lock's place in its code, and call again with that.
    return (place) => place ? scheduler.askAtLock(place) : HOLD_IMPORT.askPlace;
  }
  if (!pace?.interleaves) return () => 0;
  const random = new Random(seed, "holds");
  const holds = new Holds(random, pace.busyMs, HOLD_AT_LOCK_ONE_IN);
  return () => {
    const ns = holds.draw(scheduler.nowNs) ?? 0;
    if (ns > 0) scheduler.channel.set(Value.wasHeld, 1);
    return ns;
  };
}

/**
 * Makes each call count itself, and measure the program's memory and open
 * files.
 */
function metered(calls: Calls, system: WASI, scheduler: Scheduler): Calls {
  const { channel } = scheduler;
  const meter = (call: Calls[string], opened = 0) => (...args: unknown[]) => {
    scheduler.countCall();
    const { byteLength } = system.inst.exports.memory.buffer;
    if (byteLength > MAX_MEMORY_MIB * 2 ** 20) {
      throw new Unsupported(`uses more than ${MAX_MEMORY_MIB} MiB of memory`);
    }
    channel.set(Value.memoryBytes, byteLength);
    const error = call(...args);
    if (error === OK) channel.add(Value.openFiles, opened);
    return error;
  };
  const entries = Object.entries(calls)
    .map(([name, call]) => [name, meter(call, OPEN_FILE_CHANGES[name])]);
  return Object.fromEntries(entries);
}

function memoryOf(system: WASI): DataView {
  return new DataView(system.inst.exports.memory.buffer);
}

function clockCalls(system: WASI, scheduler: Scheduler): Calls {
  return {
    clock_res_get(_id: number, resultAddress: number): number {
      memoryOf(system).setBigUint64(resultAddress, 1n, true);
      return OK;
    },
    clock_time_get(
      id: number,
      _precision: bigint,
      resultAddress: number,
    ): number {
      if (scheduler.takeFailure()) return wasi.ERRNO_IO;
      let ns = BigInt(scheduler.readClock());
      if (id === wasi.CLOCKID_REALTIME) ns += scheduler.wallOffsetNs;
      memoryOf(system).setBigUint64(resultAddress, ns, true);
      return OK;
    },
    poll_oneoff(
      subscriptionsAddress: number,
      eventsAddress: number,
      count: number,
      resultAddress: number,
    ): number {
      if (count <= 0) return wasi.ERRNO_INVAL;
      const memory = memoryOf(system);
      const request = { memory, subscriptionsAddress, eventsAddress, count };
      const events = poll(request, scheduler, system.fds);
      memory.setUint32(resultAddress, events, true);
      return events > 0 ? OK : wasi.ERRNO_IO;
    },
  };
}

/**
 * Returns a `fd_write` that can fail on purpose, to get the stack of a loop
 * that only writes. Go's `println` gives up at an error, and `os.File` at an
 * impossible count.
 */
function writeCalls(system: WASI, scheduler: Scheduler): Calls {
  const write = callNamed(system.wasiImport, "fd_write");
  let lateWrites = 0;
  return {
    fd_write(
      fd: number,
      buffersAddress: number,
      count: number,
      resultAddress: number,
    ): unknown {
      if (scheduler.channel.is(Value.failsCall)) lateWrites++;
      const mustFail = lateWrites > MAX_LATE_WRITES && scheduler.takeFailure();
      if (!mustFail) return write(fd, buffersAddress, count, resultAddress);
      memoryOf(system).setUint32(resultAddress, IMPOSSIBLE_COUNT, true);
      return wasi.ERRNO_IO;
    },
  };
}

type OpenArguments = [
  directory: number,
  lookupFlags: number,
  pathAddress: number,
  pathBytes: number,
  openFlags: number,
  rights: bigint,
  inheritedRights: bigint,
  flags: number,
  resultAddress: number,
];
/** The positions of `flags` and `resultAddress` in `OpenArguments`. */
const FD_FLAGS_INDEX = 7;
const RESULT_ADDRESS_INDEX = 8;

function descriptorCalls(system: WASI, disk: Disk): Calls {
  const { fds } = system;
  const read = callNamed(system.wasiImport, "fd_read");
  const open = callNamed(system.wasiImport, "path_open");
  const refuseSocket = () => {
    throw new Unsupported("uses a network socket");
  };
  return {
    fd_read(fd: number, ...rest: number[]): unknown {
      const source = fds[fd];
      if (source instanceof Input) {
        const canRead = source.awaitInput();
        if (!canRead) return wasi.ERRNO_AGAIN;
      }
      return read(fd, ...rest);
    },
    path_open(...args: OpenArguments): unknown {
      const error = open(...args);
      if (error !== OK) return error;
      const flags = args[FD_FLAGS_INDEX];
      const resultAddress = args[RESULT_ADDRESS_INDEX];
      const fd = memoryOf(system).getUint32(resultAddress, true);
      const opened = fds[fd];
      if (opened !== undefined) fds[fd] = disk.adopt(opened, flags);
      return OK;
    },
    sched_yield(): number {
      const stdin = fds[0];
      if (stdin instanceof Input) stdin.countYield();
      return OK;
    },
    sock_accept: refuseSocket,
    sock_recv: refuseSocket,
    sock_send: refuseSocket,
    sock_shutdown: refuseSocket,
  };
}

function processCalls(system: WASI, random: Random): Calls {
  // The library counts characters instead of bytes.
  const reportSizes =
    (texts: string[]) => (countAddress: number, bytesAddress: number) => {
      const bytes = Buffer.byteLength(texts.join("\0") + "\0");
      memoryOf(system).setUint32(countAddress, texts.length, true);
      memoryOf(system).setUint32(bytesAddress, bytes, true);
      return OK;
    };
  return {
    args_sizes_get: reportSizes(system.args),
    environ_sizes_get: reportSizes(system.env),
    proc_exit(code: number): never {
      // As on Unix, only the lowest byte of the code counts.
      throw new WASIProcExit(code & 0xff);
    },
    random_get(address: number, length: number): number {
      const bytes = new Uint8Array(memoryOf(system).buffer, address, length);
      for (let i = 0; i < length; i++) bytes[i] = random.int(256);
      return OK;
    },
  };
}
