/**
 * Tells which system calls of a starting program do the same in each run: they change
 * nothing outside the process, and their results don't depend on the seed. Most are
 * those that load libraries and modules. In case of doubt, a call is not repeatable.
 */
import { Buffer } from "node:buffer";
import { copyDescriptor, kindOf } from "./calls/descriptors.ts";
import { libc } from "./libc.ts";
import { FCNTL, MAP_SHARED, OPEN, PROT, STDERR } from "./linux.ts";
import type { Thread } from "./tasks.ts";
import type { Position } from "./tracee.ts";
import { type CallName, callNameOf, REGISTERS } from "./x86_64.ts";

/** Decides on a call by its arguments. */
type Rule = (thread: Thread) => boolean;

const PATH_MAX = 4096;
/** The flags of `open` that can't change a file: also O_NOCTTY, O_LARGEFILE, O_DIRECTORY and O_NOFOLLOW. */
const READING_FLAGS = OPEN.NONBLOCK | OPEN.CLOEXEC | 0x38100;
/** The commands of `fcntl` whose effects a checkpoint keeps. */
const FCNTL_COMMANDS: readonly number[] = [
  FCNTL.GETFD,
  FCNTL.SETFD,
  FCNTL.GETFL,
];
/** Those of `ioctl`: TCGETS and TCGETS2 ask for a terminal, and FIOCLEX is like F_SETFD. */
const IOCTL_COMMANDS = [0x5401, 0x802c542a | 0, 0x5451];
/** The advice of `madvise` that hides memory from a copy: MADV_DONTFORK and MADV_WIPEONFORK. */
const HIDING_ADVICE = [10, 18];
const FUTEX_WAKE_PRIVATE = 129;
/** This option of `prctl` names a range of memory. */
const PR_SET_VMA = 0x53564d41;

/** These calls are repeatable with any arguments. */
// deno-fmt-ignore
const ALWAYS: readonly CallName[] = [
  "brk", "munmap", "mprotect", "mremap", "arch_prctl", "rseq", "set_robust_list",
  "set_tid_address", "rt_sigaction", "rt_sigprocmask", "sigaltstack", "prlimit64",
  "fstat", "lseek", "getdents64", "getcwd", "epoll_create1", "uname", "sysinfo",
  "gettid", "getuid", "geteuid", "getgid", "getegid", "capget",
  "sched_getaffinity", "clock_gettime", "gettimeofday", "time",
];

/** The calls that take a path, with its position. Each is repeatable if the file is. */
// deno-fmt-ignore
const PATH_POSITIONS: Partial<Record<CallName, Position>> = {
  execve: 0, access: 0, stat: 0, lstat: 0, readlink: 0, open: 0,
  newfstatat: 1, statx: 1, readlinkat: 1, openat: 1,
};

const RULES: Partial<Record<CallName, Rule>> = {
  ...Object.fromEntries(
    [...ALWAYS, ...Object.keys(PATH_POSITIONS)].map((
      name,
    ) => [name, () => true]),
  ),
  open: (thread) => onlyReads(thread.int(1)),
  openat: (thread) => onlyReads(thread.int(2)),
  read: readsFile,
  pread64: readsFile,
  close: (thread) => thread.int(0) > STDERR,
  // Memory that is shared and writable would connect the copies of a process.
  mmap: (thread) => !(thread.int(3) & MAP_SHARED && thread.int(2) & PROT.WRITE),
  madvise: (thread) => !HIDING_ADVICE.includes(thread.int(2)),
  fcntl: (thread) => FCNTL_COMMANDS.includes(thread.int(1)),
  ioctl: (thread) => IOCTL_COMMANDS.includes(thread.int(1)),
  futex: (thread) => thread.int(1) === FUTEX_WAKE_PRIVATE,
  prctl: (thread) => thread.int(0) === PR_SET_VMA,
};

/** Whether the system call before which a thread stands is repeatable, apart from its path. */
export function isRepeatable(thread: Thread): boolean {
  const name = callNameOf(thread.get(REGISTERS.call));
  return name !== undefined && (RULES[name]?.(thread) ?? false);
}

/** Returns the path that a thread's system call names, or "" if it has none. */
export function readPath(thread: Thread): string {
  const name = callNameOf(thread.get(REGISTERS.call));
  const position = name && PATH_POSITIONS[name];
  if (position === undefined) return "";
  const { buffer } = thread.peek(thread.long(position), PATH_MAX);
  const bytes = Buffer.from(buffer, 0, PATH_MAX);
  return bytes.toString("utf8", 0, bytes.indexOf(0));
}

function onlyReads(flags: number): boolean {
  return (flags & ~READING_FLAGS) === 0;
}

function readsFile(thread: Thread): boolean {
  const copy = copyDescriptor(thread, thread.int(0));
  const kind = kindOf(copy);
  libc.close(copy);
  return kind === "file";
}
