/**
 * The seccomp filter, which decides at which system calls a thread stops. All
 * others run at full speed.
 */
import { PIPE_BUF, PROT, STDERR, STDOUT } from "./linux.ts";
import { type CallName, SYSCALL } from "./x86_64.ts";

/**
 * An instruction of BPF: its code, the numbers of instructions to skip if true
 * and if false, and a constant.
 */
type Instruction = readonly [
  code: number,
  ifTrue: number,
  ifFalse: number,
  constant: number,
];

// The codes of instructions, from linux/filter.h.
const LOAD = 0x20;
const IF_EQUAL = 0x15;
const IF_GREATER = 0x25;
const IF_ANY_BIT = 0x45;
const RETURN = 0x06;
// The results of a filter, from linux/seccomp.h.
const ALLOW = 0x7fff0000;
const STOP = 0x7ff00000;
/** The offset of the call's arguments in `struct seccomp_data`. */
const ARGUMENTS_OFFSET = 16;

const LOAD_CALL: Instruction = [LOAD, 0, 0, 0];
const loadArgument = (position: number): Instruction => {
  return [LOAD, 0, 0, ARGUMENTS_OFFSET + 8 * position];
};
const result = (action: number): Instruction => [RETURN, 0, 0, action];

/** The rules for calls that stop a thread only with certain arguments. */
const NARROWED: Partial<Record<CallName, Instruction[]>> = {
  // Stop only a mapping of code from a file, which may have instructions that
  // return random numbers. A descriptor of -1 means that there is no file.
  mmap: [
    loadArgument(2),
    [IF_ANY_BIT, 0, 2, PROT.EXEC],
    loadArgument(4),
    [IF_EQUAL, 0, 1, -1],
    result(ALLOW),
    result(STOP),
  ],
};

/**
 * Lets short writes to stdout and stderr pass. They are most of a node's system
 * calls.
 */
const UNLESS_OUTPUT: Instruction[] = [
  loadArgument(0),
  [IF_EQUAL, 1, 0, STDOUT],
  [IF_EQUAL, 0, 3, STDERR],
  loadArgument(2),
  [IF_GREATER, 1, 0, PIPE_BUF],
  result(ALLOW),
  result(STOP),
];

/**
 * Stops a write to stdout, and leaves other writes to the rest of the filter.
 */
const IF_STDOUT: Instruction[] = [
  loadArgument(0),
  [IF_EQUAL, 0, 1, STDOUT],
  result(STOP),
  LOAD_CALL,
];

/** Lets a call pass if one of its arguments is 0. */
const unlessZero = (position: number): Instruction[] => [
  loadArgument(position),
  [IF_EQUAL, 0, 1, 0],
  result(ALLOW),
  result(STOP),
];

/** The calls that each kind of filter decides by their arguments. */
const KINDS = {
  /**
   * For runs that switch threads often: every write stops, as a chance to
   * switch.
   */
  interleaving: NARROWED,
  /** For most runs: short writes to stdout and stderr pass. */
  usual: { ...NARROWED, write: UNLESS_OUTPUT },
  /**
   * For a non-blocking stdin: reads of descriptor 0 and polls with a timeout of
   * 0 pass too, because neither can block.
   */
  polling: {
    ...NARROWED,
    write: UNLESS_OUTPUT,
    read: unlessZero(0),
    epoll_pwait: unlessZero(3),
  },
};

/**
 * Returns the filter's instructions.
 *
 * @param calls The system calls that stop a thread.
 * @param options With `stopsAtMessages`, short writes to stdout stop a thread,
 * too.
 */
export function filterFor(
  calls: readonly CallName[],
  kind: keyof typeof KINDS,
  { stopsAtMessages = false } = {},
): Uint8Array {
  const narrowed: typeof NARROWED = KINDS[kind];
  const when = (call: CallName, body: Instruction[]): Instruction[] => [
    [IF_EQUAL, 0, body.length, SYSCALL[call]],
    ...body,
  ];
  const program: Instruction[] = [
    LOAD_CALL,
    ...stopsAtMessages ? when("write", IF_STDOUT) : [],
    ...calls.flatMap((call) => when(call, narrowed[call] ?? [result(STOP)])),
    result(ALLOW),
  ];
  // Encode each `struct sock_filter`: a 16-bit code, two 8-bit jumps, and a
  // 32-bit constant.
  const words = program.flatMap(([code, ifTrue, ifFalse, constant]) => [
    code | ifTrue << 16 | ifFalse << 24,
    constant,
  ]);
  return new Uint8Array(Int32Array.from(words).buffer);
}
