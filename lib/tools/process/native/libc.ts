/** The functions of glibc that tracing needs, through Deno's FFI. */
import { Buffer } from "node:buffer";
import { OPEN } from "./linux.ts";
import { SYSCALL } from "./x86_64.ts";

/** The types of arguments, by their names in C. A pointer is a typed array. */
type Int = number;
type Long = bigint;
type Pointer = ArrayBufferView | null;

/** Functions that return -1 set {@linkcode errno}. */
interface Libc {
  ptrace(request: Int, tid: Int, address: Long, data: Long): Int;
  ptraceInto(request: Int, tid: Int, address: Long, data: Pointer): Int;
  waitpid(tid: Int, status: Pointer, flags: Int): Int;
  process_vm_readv: Transfer;
  process_vm_writev: Transfer;
  syscall(call: Long, a: Int, b: Int, c: Int): Int;
  syscallInto(call: Long, a: Int, b: Pointer): Int;
  queueSignal(call: Long, pid: Int, tid: Int, signal: Int, info: Pointer): Int;
  syscallFilling(call: Long, fd: Int, bytes: Pointer, length: Long): Int;
  open(path: Pointer, flags: Int): Int;
  read(fd: Int, bytes: Pointer, length: Long): Int;
  write(fd: Int, bytes: Pointer, length: Long): Int;
  close(fd: Int): Int;
  poll(fds: Pointer, count: Long, ms: Int): Int;
  fcntl(fd: Int, command: Int, value: Int): Int;
  pipe2(fds: Pointer, flags: Int): Int;
  memfd_create(name: Pointer, flags: Int): Int;
  mmap(at: Long, size: Long, prot: Int, flags: Int, fd: Int, from: Long): Long;
  munmap(at: Long, size: Long): Int;
  kill(pid: Int, signal: Int): Int;
  sigaction(signal: Int, action: Pointer, old: Pointer): Int;
  dlsym(library: Long, name: Pointer): Long;
  timer_create(clock: Int, event: Pointer, timer: Pointer): Int;
  timer_settime(timer: Long, flags: Int, value: Pointer, old: Pointer): Int;
  timer_delete(timer: Long): Int;
  personality(flags: Int): Int;
  sched_getcpu(): Int;
  sched_getaffinity(tid: Int, size: Long, mask: Pointer): Int;
  sched_setaffinity(tid: Int, size: Long, mask: Pointer): Int;
  posix_spawn(...pointers: Pointer[]): Int;
  posix_spawnattr_setflags(attributes: Pointer, flags: Int): Int;
  posix_spawnattr_setsigdefault(attributes: Pointer, signals: Pointer): Int;
  posix_spawn_file_actions_adddup2(actions: Pointer, from: Int, to: Int): Int;
  posix_spawn_file_actions_addchdir_np(actions: Pointer, path: Pointer): Int;
  posix_spawn_file_actions_destroy(actions: Pointer): Int;
  __errno_location(): Long;
}

type Transfer = (
  tid: Int,
  local: Pointer,
  localCount: Long,
  remote: Pointer,
  remoteCount: Long,
  flags: Long,
) => Int;

/** The parameters and the result of each function (int, long or pointer), and its name in C if that differs. */
const SIGNATURES: Readonly<Record<keyof Libc, string>> = {
  ptrace: "iill i",
  ptraceInto: "iilp i ptrace",
  waitpid: "ipi i",
  process_vm_readv: "iplpll i",
  process_vm_writev: "iplpll i",
  syscall: "liii i",
  syscallInto: "lip i syscall",
  queueSignal: "liiip i syscall",
  syscallFilling: "lipl i syscall",
  open: "pi i",
  read: "ipl i",
  write: "ipl i",
  close: "i i",
  poll: "pli i",
  fcntl: "iii i",
  pipe2: "pi i",
  memfd_create: "pi i",
  mmap: "lliiil l",
  munmap: "ll i",
  kill: "ii i",
  sigaction: "ipp i",
  dlsym: "lp l",
  timer_create: "ipp i",
  timer_settime: "lipp i",
  timer_delete: "l i",
  personality: "i i",
  sched_getcpu: " i",
  sched_getaffinity: "ilp i",
  sched_setaffinity: "ilp i",
  posix_spawn: "pppppp i",
  posix_spawnattr_setflags: "pi i",
  posix_spawnattr_setsigdefault: "pp i",
  posix_spawn_file_actions_adddup2: "pii i",
  posix_spawn_file_actions_addchdir_np: "pp i",
  posix_spawn_file_actions_destroy: "p i",
  __errno_location: " l",
};

const TYPES = { i: "i32", l: "i64", p: "buffer" } as const;
const typeOf = (letter: string) => TYPES[letter as keyof typeof TYPES];
const { dlopen, UnsafePointer, UnsafePointerView } = globalThis.Deno;

export const libc: Libc = dlopen(
  "libc.so.6",
  Object.fromEntries(
    Object.entries(SIGNATURES).map(([key, signature]) => {
      const [parameters, result, name = key] = signature.split(" ");
      const types = [...parameters!].map(typeOf);
      return [key, { name, parameters: types, result: typeOf(result!) }];
    }),
  ),
).symbols as unknown as Libc;

/** Returns the address of an array's first byte. */
export function addressOf(bytes: Uint8Array): number {
  const pointer = UnsafePointer.of(bytes as Uint8Array<ArrayBuffer>);
  return Number(UnsafePointer.value(pointer));
}

/** Returns this process's memory at an address. */
export function memoryAt(address: bigint, size: number): ArrayBuffer {
  return UnsafePointerView.getArrayBuffer(UnsafePointer.create(address)!, size);
}

const errnoCell = new Int32Array(memoryAt(libc.__errno_location(), 4));

/** Returns the error of the last call that failed. */
export function errno(): number {
  return errnoCell[0]!;
}

/** Makes a system call that old versions of glibc have no function for. */
export function syscall(
  name: keyof typeof SYSCALL,
  a = 0,
  b = 0,
  c = 0,
): number {
  return libc.syscall(BigInt(SYSCALL[name]), a, b, c);
}

/** Returns a text as C expects it. */
export function cString(text: string): Uint8Array {
  return new TextEncoder().encode(`${text}\0`);
}

const chunk = new Uint8Array(1 << 16);

/** Reads a file in `/proc`, for which Deno would need all permissions. It is empty if it doesn't exist. */
export function readProcBytes(path: string): Buffer {
  const fd = libc.open(cString(`/proc/${path}`), OPEN.CLOEXEC);
  const parts: Buffer[] = [];
  for (let n; (n = libc.read(fd, chunk, BigInt(chunk.length))) > 0;) {
    parts.push(Buffer.from(chunk.subarray(0, n)));
  }
  libc.close(fd);
  return Buffer.concat(parts);
}

/** Reads a text file in `/proc`. */
export function readProc(path: string): string {
  return readProcBytes(path).toString();
}
