/**
 * A stand-in for the C library, so that the tracer runs without FFI. It has its own
 * copies of Linux's numbers, so a wrong constant in the tracer makes a test fail.
 */
import { Buffer } from "node:buffer";
import {
  type Libc,
  libc,
  useLibc,
} from "../../../lib/tools/process/native/libc.ts";
import {
  type CallName,
  SYSCALL,
} from "../../../lib/tools/process/native/x86_64.ts";

// deno-fmt-ignore
export const MODE = {
  pipe: 0o10600, device: 0o20666, directory: 0o40755, regular: 0o100644, socket: 0o140777,
};
// deno-fmt-ignore
export const REGISTER = {
  rbp: 32, rax: 80, rcx: 88, rdx: 96, call: 120, rip: 128, cs: 136, flags: 144, rsp: 152,
};
const ARGUMENTS = [112, 104, 96, 56, 72, 64];
export const NONBLOCK = 0x800;
const CLOEXEC = 0x80000;
const [EINTR, ECHILD] = [4, 10];
const SYSCALL_AND_TRAP = "0f05cc";

/** Returns the result of `waitpid` for a stop. */
export const stop = (signal: number, event = 0) =>
  event << 16 | signal << 8 | 0x7f;
export const STOP = {
  fork: stop(5, 1),
  vfork: stop(5, 2),
  clone: stop(5, 3),
  exec: stop(5, 4),
  call: stop(5, 7),
  interrupted: stop(5, 128),
  callEnded: stop(0x85),
  trap: stop(5),
};
export const signalSet = (...signals: number[]) =>
  signals.reduce((set, signal) => set | 1n << BigInt(signal - 1), 0n);

/** Yields a thread's stops, and `undefined` for a tick. It returns the status of the thread's end. */
export type Script = Generator<number | undefined, number | void>;

let lastInode = 0;

export class File {
  mode = MODE.pipe;
  device = 0;
  inode = ++lastInode;
  bytes = Buffer.of();
  capacity = 1 << 16;
  isUrgent = false;
  isBroken = false;

  constructor(fields: Partial<File> = {}) {
    Object.assign(this, fields);
  }

  add(bytes: string | Uint8Array) {
    this.bytes = Buffer.concat([this.bytes, Buffer.from(bytes)]);
  }

  take(count = Infinity) {
    const taken = this.bytes.subarray(0, count);
    this.bytes = this.bytes.subarray(taken.length);
    return taken;
  }
}

export interface Descriptor {
  file: File;
  flags: number;
}

/** A thread, as the kernel sees it. */
export class Task {
  registers = Buffer.alloc(216);
  script: Script | undefined;
  signals = { pending: 0n, shared: 0n, blocked: 0n, ignored: 0n, caught: 0n };
  info = Buffer.alloc(128);
  /** The id of the task that it has just started. */
  started = 0;
  debugRegisters = new Map<number, number>();
  /** The way in which it was last resumed, and the signals that it has got then. */
  resumed = "";
  delivered: number[] = [];
  isKilled = false;

  get(register: keyof typeof REGISTER) {
    return Number(this.registers.readBigInt64LE(REGISTER[register]));
  }

  set(register: keyof typeof REGISTER, value: number) {
    this.registers.writeBigInt64LE(BigInt(value), REGISTER[register]);
  }

  get args() {
    return ARGUMENTS.map((at) => Number(this.registers.readBigInt64LE(at)));
  }

  /** Puts it before a system call. */
  enter(name: CallName | number, ...args: number[]) {
    this.set("call", typeof name === "number" ? name : SYSCALL[name]);
    this.set("rax", -38);
    ARGUMENTS.forEach((at, i) =>
      this.registers.writeBigInt64LE(BigInt(args[i] ?? 0), at)
    );
  }

  /** Makes a system call in a script, and returns its result. The kernel's own would be `real`. */
  *call(
    name: CallName,
    args: number[] = [],
    real = 0,
  ): Generator<number, number> {
    this.enter(name, ...args);
    yield STOP.call;
    if (this.get("call") !== -1) this.set("rax", real);
    if (this.resumed === "syscall") yield STOP.callEnded;
    return this.get("rax");
  }
}

const text = (pointer: ArrayBufferView | null) =>
  bytesOf(pointer).toString().replace(/\0.*/s, "");
const bytesOf = (pointer: ArrayBufferView | null) =>
  Buffer.from(pointer!.buffer, pointer!.byteOffset, pointer!.byteLength);
const nameOf = (call: number | bigint) =>
  Object.entries(SYSCALL).find(([, number]) => number === Number(call))?.[0];

/** The C library of the tracer until it is disposed of. All traced processes share their memory and descriptors. */
export class Kernel {
  /** The calls that leave no other trace, such as "kill 100 9". */
  log: string[] = [];
  memory = Buffer.alloc(1 << 18);
  /** The descriptors of Gyre, and those of the node. */
  ours = new Map<number, Descriptor>();
  theirs = new Map<number, Descriptor>();
  /** The files below `/proc`. */
  proc: Record<string, string | Uint8Array> = {};
  /** The memory that Gyre has mapped last. */
  mapped = Buffer.of();
  /** The results of the calls that Gyre makes in a thread. */
  injected: Record<string, number> = { openat: 7, mmap: 0x7000_0000 };
  /** The arguments and the variables of the last process. */
  spawned: string[][] = [];
  errno = new Int32Array(1);
  #tasks = new Map<number, Task>();
  #arrays: Uint8Array[] = [];
  #lastFd = 99;
  #previous = libc;

  constructor() {
    useLibc(this.libc);
  }

  [Symbol.dispose]() {
    if (this.#previous) useLibc(this.#previous);
  }

  task(tid: number): Task {
    if (!this.#tasks.has(tid)) this.#tasks.set(tid, new Task());
    return this.#tasks.get(tid)!;
  }

  /** Gives the node a descriptor. */
  give(fd: number, fields: Partial<File> = {}, flags = 0): File {
    const file = new File(fields);
    this.theirs.set(fd, { file, flags });
    return file;
  }

  /** Writes 64-bit integers to the node's memory, and returns their address. */
  put(at: number, ...values: (number | bigint)[]) {
    values.forEach((value, i) =>
      this.memory.writeBigInt64LE(BigInt(value), at + 8 * i)
    );
    return at;
  }

  putHex(at: number, hex: string) {
    this.memory.write(hex.replaceAll(" ", ""), at, "hex");
    return at;
  }

  longs(at: number, count: number) {
    return Array.from(
      { length: count },
      (_, i) => Number(this.memory.readBigInt64LE(at + 8 * i)),
    );
  }

  /** Returns the log since the last call. */
  takeLog() {
    return this.log.splice(0);
  }

  fail(errno: number) {
    this.errno[0] = errno;
    return -1;
  }

  #open(descriptor: Descriptor | undefined) {
    if (descriptor === undefined) return -1;
    this.ours.set(++this.#lastFd, descriptor);
    return this.#lastFd;
  }

  #note(...words: unknown[]) {
    this.log.push(words.join(" "));
    return 0;
  }

  #at(address: bigint | number) {
    return bytesOf(this.#arrays[Number(address) >> 20]!).subarray(
      Number(address) & 0xfffff,
    );
  }

  #texts(list: ArrayBufferView | null) {
    const texts = [];
    for (let at = 0; bytesOf(list).readBigInt64LE(at) !== 0n; at += 8) {
      texts.push(text(this.#at(bytesOf(list).readBigInt64LE(at))));
    }
    return texts;
  }

  #procFile(path: string) {
    const [tid, name] = path.split("/");
    if (path in this.proc || name !== "status") return this.proc[path];
    const { pending, shared, blocked, ignored, caught } =
      this.task(Number(tid)).signals;
    const sets = {
      SigPnd: pending,
      ShdPnd: shared,
      SigBlk: blocked,
      SigIgn: ignored,
      SigCgt: caught,
    };
    return Object.entries(sets).map(([name, set]) =>
      `${name}:\t${set.toString(16).padStart(16, "0")}\n`
    ).join("");
  }

  /** Returns the two sides of a transfer of memory, if the node's side exists. */
  #ranges(local: ArrayBufferView | null, remote: ArrayBufferView | null) {
    const [address, length] = [0, 8].map((at) =>
      Number(bytesOf(remote).readBigInt64LE(at))
    );
    if (address! <= 0 || address! >= this.memory.length) return undefined;
    return {
      ours: this.#at(bytesOf(local).readBigInt64LE(0)).subarray(
        0,
        Number(bytesOf(local).readBigInt64LE(8)),
      ),
      theirs: this.memory.subarray(address, address! + length!),
    };
  }

  #nextStatus(task: Task): number | undefined {
    if (task.isKilled) return 9;
    const rip = task.get("rip");
    if (this.memory.toString("hex", rip, rip + 3) === SYSCALL_AND_TRAP) {
      const name = nameOf(task.get("rax"))!;
      this.#note("injected", name, ...task.args);
      this.onInjected(name, task.args);
      task.set("rax", this.injected[name] ?? 0);
      task.set("rip", rip + 3);
      return STOP.trap;
    }
    const { done, value } = task.script?.next() ?? { done: true };
    return done ? value ?? 0 : value;
  }

  onInjected = (_name: string, _args: number[]) => {};

  /** Tests may replace these functions. */
  libc: Libc = {
    addressOf: (bytes) => this.#arrays.push(bytes) - 1 << 20,
    memoryAt: (address) =>
      (address === 1n ? this.errno : this.mapped).buffer as ArrayBuffer,
    __errno_location: () => 1n,

    ptrace: (request, tid, address, data) => {
      const task = this.task(tid);
      const way = { 7: "continue", 9: "step", 24: "syscall" }[request];
      if (way) task.resumed = way;
      if (way && data) task.delivered.push(Number(data));
      if (request === 4) this.put(Number(address), data);
      if (request === 6) task.debugRegisters.set(Number(address), Number(data));
      if (request === 0x4206) this.#note("seize", tid, data.toString(16));
      if (request === 0x4207) this.#note("interrupt", tid);
      return 0;
    },
    ptraceInto: (request, tid, _, data) => {
      const task = this.task(tid);
      if (request === 12) task.registers.copy(bytesOf(data));
      if (request === 13) bytesOf(data).copy(task.registers);
      if (request === 0x4201) bytesOf(data).writeInt32LE(task.started);
      if (request === 0x4202) task.info.copy(bytesOf(data));
      if (request === 0x4203) bytesOf(data).copy(task.info);
      return 0;
    },
    waitpid: (tid, result, flags) => {
      const task = this.#tasks.get(tid);
      if (!task || !(flags & 0x40000000)) return this.fail(ECHILD);
      if (flags & 1 && !task.isKilled) return 0;
      const status = this.#nextStatus(task);
      if (status === undefined) return this.fail(EINTR);
      bytesOf(result).writeInt32LE(status);
      return tid;
    },
    process_vm_readv: (_tid, local, _count, remote) => {
      const ranges = this.#ranges(local, remote);
      return ranges?.theirs.copy(ranges.ours) ?? -1;
    },
    process_vm_writev: (_tid, local, _count, remote) => {
      const ranges = this.#ranges(local, remote);
      return ranges?.ours.copy(ranges.theirs) ?? -1;
    },

    syscall: (call, a, b, c) => {
      if (call === 434n) {
        return this.#open({ file: new File({ mode: 0 }), flags: 0 });
      }
      if (call === 438n) {
        return this.ours.has(a) ? this.#open(this.theirs.get(b)) : -1;
      }
      if (call === 186n) return 42;
      if (call === 234n) this.task(b).signals.pending |= signalSet(c);
      return this.#note(nameOf(call), a, b, c);
    },
    queueSignal: (call, pid, tid, signal, info) => {
      bytesOf(info).copy(this.task(tid).info);
      return this.#note(nameOf(call), pid, tid, signal);
    },
    kill: (pid, signal) => {
      if (signal === 9) this.task(pid).isKilled = true;
      return this.#note("kill", pid, signal);
    },

    syscallInto: (call, fd, stat) => {
      const file = this.ours.get(fd)?.file;
      if (call !== 5n || !file) return -1;
      bytesOf(stat).writeInt32LE(file.inode, 8);
      bytesOf(stat).writeInt32LE(file.mode, 24);
      bytesOf(stat).writeInt32LE(file.device, 40);
      return 0;
    },
    syscallFilling: (call, fd, bytes, length) =>
      call === 217n ? this.libc.read(fd, bytes, length) : -1,
    open: (pointer, flags) => {
      if (!(flags & CLOEXEC)) throw new Error("the descriptor would leak");
      const path = text(pointer).replace(/^\/proc\//, "");
      const [, fd] = /^self\/fd\/(\d+)$/.exec(path) ?? [];
      if (fd) {
        return this.#open({
          file: this.ours.get(Number(fd))!.file,
          flags: flags & ~CLOEXEC,
        });
      }
      const contents = this.#procFile(path);
      if (contents === undefined) return -1;
      return this.#open({
        file: new File({ bytes: Buffer.from(contents) }),
        flags: 0,
      });
    },
    read: (fd, bytes, length) =>
      this.ours.get(fd)?.file.take(Number(length)).copy(bytesOf(bytes)) ||
      this.fail(11),
    write: (fd, bytes, length) => {
      const file = this.ours.get(fd)?.file;
      if (!file || file.isBroken) return -1;
      const count = Math.min(Number(length), file.capacity - file.bytes.length);
      file.add(bytesOf(bytes).subarray(0, count));
      return count || -1;
    },
    close: (fd) => {
      if (fd !== -1 && !this.ours.delete(fd)) {
        throw new Error(`${fd} is not open`);
      }
      return 0;
    },
    poll: (fds, count, ms) => {
      if (ms > 0) return this.#note("await hang-up") + 1;
      let ready = 0;
      for (let at = 0; at < 8 * Number(count); at += 8) {
        const file = this.ours.get(bytesOf(fds).readInt32LE(at))?.file;
        const events = bytesOf(fds).readInt16LE(at + 4);
        if (!file) continue;
        if (events & 1 && file.bytes.length > 0) ready++;
        if (events & 2 && file.isUrgent) ready++;
        if (events & 4 && file.bytes.length < file.capacity) ready++;
      }
      return ready;
    },
    fcntl: (fd, command, value) => {
      const descriptor = this.ours.get(fd);
      if (!descriptor) return -1;
      if (command === 4) descriptor.flags = value;
      if (command === 1031) return descriptor.file.capacity = value;
      return command === 3 ? descriptor.flags : 0;
    },
    pipe2: (fds) => {
      const file = new File();
      bytesOf(fds).writeInt32LE(this.#open({ file, flags: 0 }), 0);
      bytesOf(fds).writeInt32LE(this.#open({ file, flags: 1 }), 4);
      return 0;
    },
    memfd_create: () => this.#open({ file: new File(), flags: 0 }),
    mmap: (_at, size, access, flags, fd) => {
      if (access !== 3 || flags !== 1) {
        throw new Error("the memory must be writable and shared");
      }
      this.mapped = Buffer.alloc(Number(size));
      this.ours.get(fd)!.file.bytes.copy(this.mapped);
      return 2n;
    },
    munmap: (at, size) => this.#note("munmap", at, size),

    sigaction: (signal, action, old) => {
      if (old) bytesOf(old).writeInt32LE(0x40, 136);
      if (!action) return 0;
      return this.#note(
        "sigaction",
        signal,
        bytesOf(action).readInt32LE(0),
        bytesOf(action).readInt32LE(136),
      );
    },
    dlsym: (_, name) => text(name) === "getpid" ? 39n : 0n,
    timer_create: (clock, event, timer) => {
      bytesOf(timer).writeInt32LE(8);
      return this.#note(
        "timer_create",
        clock,
        ...[8, 12, 16].map((at) => bytesOf(event).readInt32LE(at)),
      );
    },
    timer_settime: (timer, flags, value) =>
      this.#note(
        "timer_settime",
        timer,
        flags,
        ...new BigInt64Array(value!.buffer),
      ),
    timer_delete: (timer) => this.#note("timer_delete", timer),
    sched_getcpu: () => 3,
    sched_getaffinity: (_tid, _size, mask) => {
      bytesOf(mask).writeUint16LE(0b10_0000_1010); // cores 1, 3 and 9
      return 0;
    },
    sched_setaffinity: (_tid, _size, mask) =>
      this.#note("affinity", bytesOf(mask).readUint16LE().toString(2)),

    personality: (flags) => this.#note("personality", flags.toString(16)),
    posix_spawnattr_setflags: (_, flags) => this.#note("spawn flags", flags),
    posix_spawnattr_setsigdefault: (_, set) =>
      this.#note("default signals", bytesOf(set).toString("hex", 0, 8)),
    posix_spawn_file_actions_adddup2: (_, from, to) => {
      this.theirs.set(to, this.ours.get(from)!);
      return 0;
    },
    posix_spawn_file_actions_addchdir_np: (_, path) =>
      this.#note("chdir", text(path)),
    posix_spawn_file_actions_destroy: () => this.#note("destroy actions"),
    posix_spawn: (pid, path, _actions, _attributes, words, variables) => {
      this.spawned = [this.#texts(words!), this.#texts(variables!)];
      this.theirs.get(1)?.file.add("\n"); // the shell is ready
      bytesOf(pid!).writeInt32LE(PID);
      return this.#note("spawn", text(path!));
    },
  };
}

/** The id of the first process. */
export const PID = 100;
