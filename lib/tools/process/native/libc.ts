/**
 * The tracer's only way to the kernel: the functions of the C library, and a
 * few wrappers.
 */
import { Buffer } from "node:buffer";
import { OPEN, setLong, viewOf } from "./linux.ts";
import { SYSCALL } from "./x86_64.ts";

/** The types of arguments, by their names in C. A pointer is a typed array. */
type Int = number;
type Long = bigint;
type Pointer = ArrayBufferView | null;

/**
 * The C functions that the tracer calls. Those that return -1 set
 * {@linkcode errno}. Names in camel case are variants of `ptrace` and `syscall`
 * with other types of arguments.
 */
export interface CFunctions {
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

/** The signature of the functions that copy memory between processes. */
type Transfer = (
  tid: Int,
  local: Pointer,
  localCount: Long,
  remote: Pointer,
  remoteCount: Long,
  flags: Long,
) => Int;

/** The C functions, and the access to raw memory that they need. */
export interface Libc extends CFunctions {
  /** Returns the address of an array's first byte. */
  addressOf(bytes: Uint8Array<ArrayBuffer>): number;
  /** Returns this process's memory at an address. */
  memoryAt(address: bigint, size: number): ArrayBuffer;
}

/** The C library. {@linkcode useLibc} must be called first. */
export let libc: Libc;
let errnoCell: Int32Array;

/**
 * All transfers of a thread's memory go through this buffer, because finding an
 * array's address is slow.
 */
export const scratch: Uint8Array<ArrayBuffer> = new Uint8Array(1 << 16);
/** The layout of `struct iovec`, which describes a range of memory. */
export const IOVEC = { size: 16, address: 0, length: 8 } as const;
const local = new Uint8Array(new ArrayBuffer(IOVEC.size));
const remote = new Uint8Array(new ArrayBuffer(IOVEC.size));
const localView = viewOf(local);
const remoteView = viewOf(remote);

/** Sets the C library for this thread: glibc, or a fake in tests. */
export function useLibc(library: Libc): void {
  libc = library;
  errnoCell = new Int32Array(libc.memoryAt(libc.__errno_location(), 4));
  setLong(localView, IOVEC.address, libc.addressOf(scratch));
}

/**
 * Copies a thread's memory to {@linkcode scratch}. Returns the number of bytes,
 * or -1.
 */
export function readMemory(tid: number, at: number, length: number): number {
  setRanges(at, length);
  return libc.process_vm_readv(tid, local, 1n, remote, 1n, 0n);
}

/** Copies the start of {@linkcode scratch} to a thread's memory. */
export function writeMemory(tid: number, at: number, length: number): void {
  setRanges(at, length);
  libc.process_vm_writev(tid, local, 1n, remote, 1n, 0n);
}

function setRanges(remoteAddress: number, length: number): void {
  setLong(localView, IOVEC.length, length);
  setLong(remoteView, IOVEC.address, remoteAddress);
  setLong(remoteView, IOVEC.length, length);
}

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

/** Encodes a text as UTF-8 with a final null byte. */
export function cString(text: string): Uint8Array {
  return new TextEncoder().encode(`${text}\0`);
}

const chunk = new Uint8Array(1 << 16);

/**
 * Reads a file in `/proc`, for which Deno would need all permissions. The
 * result is empty if the file doesn't exist.
 */
export function readProcBytes(path: string): Buffer {
  const fd = libc.open(cString(`/proc/${path}`), OPEN.CLOEXEC);
  const parts: Buffer[] = [];
  for (;;) {
    const count = libc.read(fd, chunk, BigInt(chunk.length));
    if (count <= 0) break;
    parts.push(Buffer.from(chunk.subarray(0, count)));
  }
  libc.close(fd);
  return Buffer.concat(parts);
}

/** Reads a text file in `/proc`. */
export function readProc(path: string): string {
  return readProcBytes(path).toString();
}
