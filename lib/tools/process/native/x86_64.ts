/**
 * The facts of x86-64: numbers of system calls, registers, and machine code.
 */
import { Buffer } from "node:buffer";

/** The system calls that Gyre makes, injects, refuses or handles. */
// deno-fmt-ignore
export const SYSCALL = {
  read: 0, write: 1, close: 3, stat: 4, fstat: 5, lstat: 6, poll: 7, mmap: 9,
  readv: 19, writev: 20, select: 23, sched_yield: 24, pause: 34, nanosleep: 35,
  getitimer: 36, alarm: 37, setitimer: 38, getpid: 39, connect: 42, sendto: 44,
  recvfrom: 45, sendmsg: 46, recvmsg: 47, bind: 49, listen: 50, exit: 60,
  wait4: 61, kill: 62, gettimeofday: 96, getrusage: 98, sysinfo: 99, times: 100,
  ptrace: 101, setpgid: 109, getppid: 110, getpgrp: 111, setsid: 112,
  getpgid: 121, getsid: 124, rt_sigtimedwait: 128, rt_sigsuspend: 130,
  sched_setparam: 142, sched_getparam: 143, sched_setscheduler: 144,
  sched_getscheduler: 145, sched_rr_get_interval: 148,
  prctl: 157, gettid: 186, tkill: 200, time: 201, futex: 202,
  sched_setaffinity: 203, sched_getaffinity: 204, getdents64: 217,
  set_tid_address: 218,
  timer_create: 222, timer_settime: 223, timer_gettime: 224,
  timer_getoverrun: 225, timer_delete: 226, clock_gettime: 228,
  clock_nanosleep: 230, exit_group: 231, epoll_wait: 232, tgkill: 234,
  waitid: 247, openat: 257, newfstatat: 262, pselect6: 270, ppoll: 271,
  epoll_pwait: 281, timerfd_create: 283, timerfd_settime: 286,
  timerfd_gettime: 287, signalfd4: 289, eventfd2: 290, rt_tgsigqueueinfo: 297,
  prlimit64: 302, sendmmsg: 307, getcpu: 309, sched_setattr: 314,
  sched_getattr: 315, seccomp: 317, getrandom: 318,
  statx: 332, rseq: 334, io_uring_setup: 425, pidfd_open: 434, clone3: 435,
  pidfd_getfd: 438, epoll_pwait2: 441, futex_waitv: 449,
  // Only the start of a program needs these.
  open: 2, lseek: 8, mprotect: 10, munmap: 11, brk: 12, rt_sigaction: 13,
  rt_sigprocmask: 14, ioctl: 16, pread64: 17, access: 21, mremap: 25, madvise: 28,
  clone: 56, execve: 59, uname: 63, fcntl: 72, getcwd: 79, chdir: 80, readlink: 89,
  getuid: 102, getgid: 104, geteuid: 107, getegid: 108, capget: 125,
  sigaltstack: 131, arch_prctl: 158, readlinkat: 267, set_robust_list: 273,
  epoll_create1: 291,
} as const;

/** The name of a system call. */
export type CallName = keyof typeof SYSCALL;

const CALL_NAMES = new Map<number, CallName>(
  Object.entries(SYSCALL).map(([name, call]) => [call, name as CallName]),
);

/** Returns the name of a system call, unless Gyre doesn't know that call. */
export function callNameOf(call: number): CallName | undefined {
  return CALL_NAMES.get(call);
}

/** Byte offsets in `user_regs_struct`. */
export const REGISTERS = {
  size: 216,
  /** The number of the system call that has begun. */
  call: 120,
  /**
   * The number of a system call before it begins, and its result afterwards.
   */
  result: 80,
  arguments: [112, 104, 96, 56, 72, 64],
  instruction: 128,
  stack: 152,
  frame: 32,
} as const;
/**
 * The number of hardware breakpoints, and the offsets in `struct user` of their
 * addresses and their switches.
 */
export const DEBUG_REGISTERS = {
  count: 4,
  addresses: 848,
  control: 904,
} as const;
/**
 * The offsets of the registers in the order of their numbers in machine code.
 */
// deno-fmt-ignore
const NUMBERED = [80, 88, 96, 40, 152, 32, 104, 112, 72, 64, 56, 48, 24, 16, 8, 0] as const;
const [RAX, RCX, RDX] = NUMBERED;
/** The offsets of two more registers. */
const CODE_SEGMENT = 136;
const FLAGS = 144;
const SEGMENT_OF_64_BIT_CODE = 0x33;
const CARRY_FLAG = 0x1n;
const ARITHMETIC_FLAGS = 0x8d5n;

/** Byte offsets in `struct stat`. */
export const STAT = {
  inode: 8,
  mode: 24,
  device: 40,
  accessed: 72,
  modified: 88,
  changed: 104,
} as const;
/** The positions of the arguments of `clone`. */
export const CLONE = { flags: 0, parentTid: 2, childTid: 3 } as const;
export const ELF_MACHINE = 62;
export const PAGE_SIZE = 4096;

/** The instructions `syscall` and `int3`. */
export const CALL_AND_TRAP: Uint8Array = Uint8Array.of(0x0f, 0x05, 0xcc);
/** The length of `syscall`, and the instruction `int3`. */
export const CALL_LENGTH = 2;
export const TRAP: Uint8Array = CALL_AND_TRAP.subarray(CALL_LENGTH);
/** The arguments of `prctl` that make reading the time stamp counter fault. */
export const TRAP_COUNTER: readonly number[] = [26, 2];

export function is64Bit(registers: DataView): boolean {
  return registers.getUint16(CODE_SEGMENT, true) === SEGMENT_OF_64_BIT_CODE;
}

/**
 * Returns the machine code of a `clock_gettime` that reads shared memory.
 *
 * @param at The offsets of its variables from the start of the code.
 * @param readingNs The time by which each reading moves the clock.
 */
export function clockCode(
  at: { ns: number; wallOffsetNs: number; readingsLeft: number },
  readingNs: number,
): number[] {
  const int = (n: number) => [...new Uint8Array(Int32Array.of(n).buffer)];
  // An address counts from the end of its instruction, which is the second term.
  // deno-fmt-ignore
  return [
    0xff, 0x0d, ...int(at.readingsLeft - 6),              // dec dword [readingsLeft]
    0x79, 8,                                              // jns fast
    0xb8, ...int(SYSCALL.clock_gettime),                  // mov eax, clock_gettime
    0x0f, 0x05, 0xc3,                                     // syscall; ret
    0x48, 0x81, 0x05, ...int(at.ns - 27),                 // fast: add qword [ns], readingNs
    ...int(readingNs),
    0x48, 0x8b, 0x05, ...int(at.ns - 34),                 // mov rax, [ns]
    0x85, 0xff, 0x74, 5,                                  // if CLOCK_REALTIME: jump to wall
    0x83, 0xff, 5, 0x75, 7,                               // unless CLOCK_REALTIME_COARSE: to split
    0x48, 0x03, 0x05, ...int(at.wallOffsetNs - 50),       // wall: add rax, [wallOffsetNs]
    0x31, 0xd2, 0xb9, ...int(1e9), 0x48, 0xf7, 0xf1,      // split: rax = seconds, rdx = ns
    0x48, 0x89, 0x06, 0x48, 0x89, 0x56, 8,                // store both at rsi
    0x31, 0xc0, 0xc3,                                     // return 0
  ];
}

/**
 * The opcode of `rdrand` and `rdseed`, and that of `ud2`, which replaces it and
 * faults.
 */
export const RANDOM_OPCODE: Uint8Array = Uint8Array.of(0x0f, 0xc7);
export const FAULT_OPCODE: Uint8Array = Uint8Array.of(0x0f, 0x0b);
/** The rest of `rdrand` or `rdseed` after the opcode, in hex. */
const RANDOM_OPERAND = "f.";
/** A `mov` from a register, such as "89442404". */
const MOVE = "(66|4.)?89([0c-f].|0424|[4-7][^4c]..|[4-7][4c]....)";
/** `jc`, `setc`, `cmovc` or their opposites, such as "7205". */
const TEST_OF_CARRY = "7[23]|(66|4.)?0f[489][23]";
const AFTER_RANDOM_OPCODE = RegExp(
  `^${RANDOM_OPERAND}(${MOVE})?(${TEST_OF_CARRY})`,
);
/** That pattern needs at most this many bytes. */
const AFTER_OPCODE_LENGTH = 10;

/**
 * Returns the offsets of `rdrand` and `rdseed` in machine code. Their bytes may
 * also be part of other instructions, but a real one is followed by a test of
 * its success.
 */
export function findRandomInstructions(code: Uint8Array): number[] {
  const bytes = Buffer.from(code.buffer, code.byteOffset, code.length);
  const offsets: number[] = [];
  let at = bytes.indexOf(RANDOM_OPCODE);
  while (at !== -1) {
    const end = at + RANDOM_OPCODE.length;
    const after = bytes.toString("hex", end, end + AFTER_OPCODE_LENGTH);
    if (AFTER_RANDOM_OPCODE.test(after)) offsets.push(at);
    at = bytes.indexOf(RANDOM_OPCODE, end);
  }
  return offsets;
}

/** The most bytes that {@linkcode emulateInstruction} reads. */
export const MAX_EMULATED_LENGTH = 5;
const RDTSC = "0f31";
const RDTSCP = "0f01f9";
/**
 * A patched `rdrand` or `rdseed`, such as "490f0bf1". The groups are the 16-bit
 * prefix, the REX bits and the register.
 */
const PATCHED_RANDOM = /^(66)?(?:4(.))?0f0bf(.)/;
/**
 * The bits of a REX prefix that select the registers from r8 on, and 64-bit
 * operands.
 */
const REX = { highRegister: 1, wide: 8 };

/**
 * Performs a faulting instruction that reads the time stamp counter or random
 * bits.
 *
 * @returns Whether it is such an instruction.
 */
export function emulateInstruction(
  code: Uint8Array,
  registers: DataView,
  sources: { ticks(): bigint; random(): bigint },
): boolean {
  const hex = Buffer.from(code).toString("hex");
  const emulated = emulateCounter(hex, registers, sources.ticks) ??
    emulateRandom(hex, registers, sources.random);
  if (emulated === undefined) return false;
  const address = registers.getBigUint64(REGISTERS.instruction, true);
  const next = address + BigInt(emulated.length / 2);
  registers.setBigUint64(REGISTERS.instruction, next, true);
  return true;
}

/**
 * Performs `rdtsc` or `rdtscp`, if the code starts with one, and returns that
 * instruction.
 */
function emulateCounter(
  hex: string,
  registers: DataView,
  readTicks: () => bigint,
): string | undefined {
  const instruction = [RDTSC, RDTSCP].find((start) => hex.startsWith(start));
  if (instruction === undefined) return undefined;
  const ticks = readTicks();
  registers.setBigUint64(RAX, BigInt.asUintN(32, ticks), true);
  registers.setBigUint64(RDX, ticks >> 32n, true);
  if (instruction === RDTSCP) registers.setBigUint64(RCX, 0n); // the core's number
  return instruction;
}

/**
 * Performs `rdrand` or `rdseed`, if the code starts with one, and returns that
 * instruction.
 */
function emulateRandom(
  hex: string,
  registers: DataView,
  drawBits: () => bigint,
): string | undefined {
  const match = PATCHED_RANDOM.exec(hex);
  if (match === null) return undefined;
  const [instruction, shortPrefix, rexDigit = "0", registerDigit] = match;
  const rex = Number(`0x${rexDigit}`);
  const firstRegister = rex & REX.highRegister ? 8 : 0;
  // The digit's low three bits name the register. Its high bit selects `rdseed`.
  const registerNumber = firstRegister + Number(`0x${registerDigit}`) % 8;
  const target = NUMBERED[registerNumber]!;
  const narrowBits = shortPrefix ? 16 : 32;
  const bits = rex & REX.wide ? 64 : narrowBits;
  registers.setBigUint64(target, BigInt.asUintN(bits, drawBits()), true);
  // The carry flag reports success.
  const flags = registers.getBigUint64(FLAGS, true) & ~ARITHMETIC_FLAGS;
  registers.setBigUint64(FLAGS, flags | CARRY_FLAG, true);
  return instruction;
}
