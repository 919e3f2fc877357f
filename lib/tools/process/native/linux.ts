/** Constants of Linux, and its 64-bit integers as numbers. */

// deno-fmt-ignore
export const ERRNO = {
  ESRCH: 3, EINTR: 4, ECHILD: 10, EAGAIN: 11, EINVAL: 22, EMFILE: 24,
  ENOSYS: 38,
  EADDRNOTAVAIL: 99, ENETUNREACH: 101, ETIMEDOUT: 110, ECONNREFUSED: 111,
  ERESTARTSYS: 512,
} as const;

// deno-fmt-ignore
export const SIGNAL = {
  SIGHUP: 1, SIGINT: 2, SIGQUIT: 3, SIGILL: 4, SIGTRAP: 5, SIGABRT: 6, SIGBUS: 7,
  SIGFPE: 8, SIGKILL: 9, SIGUSR1: 10, SIGSEGV: 11, SIGUSR2: 12, SIGPIPE: 13,
  SIGALRM: 14, SIGTERM: 15, SIGCHLD: 17, SIGCONT: 18, SIGSTOP: 19, SIGTSTP: 20,
  SIGTTIN: 21, SIGTTOU: 22, SIGURG: 23, SIGWINCH: 28,
} as const;

/** Byte offsets in `siginfo_t`. */
export const SIGINFO = {
  size: 128,
  signal: 0,
  code: 8,
  pid: 16,
  value: 24,
  childTimes: 32,
} as const;

// deno-fmt-ignore
export const PTRACE = {
  POKETEXT: 4, POKEUSER: 6, CONT: 7, GETREGS: 12, SETREGS: 13, SYSCALL: 24,
  GETEVENTMSG: 0x4201, GETSIGINFO: 0x4202, SETSIGINFO: 0x4203, SEIZE: 0x4206,
  INTERRUPT: 0x4207, SINGLESTEP: 9, GET_SYSCALL_INFO: 0x420e,
} as const;

/** The reasons for a stop, besides signals. */
// deno-fmt-ignore
export const EVENT = { FORK: 1, VFORK: 2, CLONE: 3, EXEC: 4, SECCOMP: 7 } as const;

export const POLL = { IN: 1, PRI: 2, OUT: 4 } as const;
export const PROT = { READ: 1, WRITE: 2, EXEC: 4 } as const;
// deno-fmt-ignore
export const OPEN = {
  RDONLY: 0, WRONLY: 1, RDWR: 2, EXCL: 0x80, TRUNC: 0x200, NONBLOCK: 0x800,
  CLOEXEC: 0x80000,
} as const;
export const FCNTL = {
  GETFD: 1,
  SETFD: 2,
  GETFL: 3,
  SETFL: 4,
  SETPIPE_SZ: 1031,
} as const;
export const STDIN = 0;
export const STDOUT = 1;
export const STDERR = 2;
export const MAP_SHARED = 1;
export const MAP_FIXED = 0x10;
export const AT_FDCWD = -100;
/** A write of this many bytes to a pipe that has room doesn't block. */
export const PIPE_BUF = 4096;

/** The bits of a file's mode that give its type. */
// deno-fmt-ignore
export const FILE_TYPE = {
  MASK: 0o170000, DEVICE: 0o20000, DIRECTORY: 0o40000, REGULAR: 0o100000,
  PIPE: 0o10000, SOCKET: 0o140000,
} as const;

/**
 * Reads a signed 64-bit integer. It is exact up to 2^53, which all addresses
 * are below.
 */
export function getLong(view: DataView, at: number): number {
  return view.getUint32(at, true) + view.getInt32(at + 4, true) * 2 ** 32;
}

export function setLong(view: DataView, at: number, value: number): void {
  view.setUint32(at, value >>> 0, true);
  view.setInt32(at + 4, Math.floor(value / 2 ** 32), true);
}

/** Returns the bytes of 64-bit integers. */
export function longs(...values: readonly number[]): Uint8Array {
  return new Uint8Array(BigInt64Array.from(values, BigInt).buffer);
}

/** Returns the bytes of 32-bit integers. */
export function ints(...values: readonly number[]): Uint8Array {
  return new Uint8Array(Int32Array.from(values).buffer);
}

/**
 * Returns the numbers below `count` that are in a bit set, such as `fd_set` or
 * `cpu_set_t`.
 */
export function listBits(set: Uint8Array, count: number): number[] {
  const members: number[] = [];
  for (const [index, byte] of set.entries()) {
    for (let bit = 0; bit < 8; bit++) {
      if (byte & 1 << bit) members.push(8 * index + bit);
    }
  }
  return members.filter((member) => member < count);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}
