/**
 * The memory that a test shares with the thread of a program. The two take
 * turns, so only one runs at a time.
 */
import type { Pace } from "../machine.ts";
import { Pipe } from "./pipe.ts";

/** A program for a thread. */
export interface Launch {
  module: WebAssembly.Module;
  args: readonly string[];
  env?: Readonly<Record<string, string | undefined>> | undefined;
  pid: number;
  /** The seed of the program's random bytes and delays. */
  seed: number;
  pace: Pace | undefined;
  /**
   * Whether the test decides on each hold (a delay before a lock), as it does
   * in an experiment on thread switches.
   */
  asksAtLocks?: boolean;
  /**
   * The path of the program and the folder for its report, if it is observed.
   */
  observed?: { path: string; reports: string } | undefined;
}

/**
 * The side that may run. `program` is the program's turn. Every other value is
 * the test's turn, and says why.
 */
export const Turn = {
  /** The thread is still loading its modules. */
  starting: 0,
  program: 1,
  /** The program waits for input, or until `untilNs`. */
  waiting: 2,
  /** The program has used up its system calls. */
  busy: 3,
  /** The test must empty a pipe: a full stdout or stderr, or `dialled`. */
  full: 4,
  /**
   * No program runs. The previous one has left an `exitCode`, or a text in
   * `unsupported`.
   */
  idle: 5,
  /**
   * The program is about to take the lock at `place`, and asks for `holdNs`.
   */
  atLock: 6,
} as const;
export type Turn = typeof Turn[keyof typeof Turn];

/**
 * The numbers that the two threads share, for {@linkcode Channel.get} and
 * {@linkcode Channel.set}.
 */
export const Value = {
  /** The number of system calls that the program may still make. */
  calls: 0,
  /** The program's monotonic clock. */
  nowNs: 1,
  /** The time until which the program waits. */
  untilNs: 2,
  /** 1 if no input follows the bytes in `stdin`. */
  inputEnds: 3,
  /** 1 if the program must end. */
  killed: 4,
  exitCode: 5,
  /** 1 if the program gets the files of the thread's previous program. */
  keepsFiles: 6,
  /** The size of the program's memory at its latest system call. */
  memoryBytes: 7,
  /** The number of files that the program has opened and not closed. */
  openFiles: 8,
  /**
   * The number of memory reports that the program's probe was asked for. The
   * probe sees this as the size of stdin.
   */
  reports: 9,
  /** 1 if the program has been held up at a lock. */
  wasHeld: 10,
  /** 1 if the program's next poll or reading of the clock must fail. */
  failsCall: 11,
  /** A hash of the program's stack at a lock. */
  place: 12,
  /** The time for which the program must wait before that lock. */
  holdNs: 13,
  /** 1 if the program was ended because it kept yielding. */
  keptYielding: 14,
  /** The time of the test at which the program's slice has started. */
  sliceUs: 15,
} as const;
export type Value = typeof Value[keyof typeof Value];

/** The exit code of a program that has trapped. */
export const TRAPPED = -1;

const VALUE_COUNT = Object.keys(Value).length;
// The memory starts with the turn. These are the offsets of its other parts.
const WALL_OFFSET_START = 8;
const VALUES_START = 16;
const PIPES_START = VALUES_START + VALUE_COUNT * Float64Array.BYTES_PER_ELEMENT;
const PIPE_COUNT = 5;

/**
 * One thread's view of the shared memory. Only the owner of the turn may change
 * it.
 */
export class Channel {
  readonly buffer: SharedArrayBuffer;
  readonly stdin: Pipe;
  readonly stdout: Pipe;
  readonly stderr: Pipe;
  /** The action that could not be simulated. */
  readonly unsupported: Pipe;
  /** The address that the program tries to reach. */
  readonly dialled: Pipe;
  readonly #turn: Int32Array;
  readonly #values: Float64Array;
  readonly #view: DataView;

  constructor(
    buffer: SharedArrayBuffer = new SharedArrayBuffer(
      PIPES_START + PIPE_COUNT * Pipe.BYTES,
    ),
  ) {
    const pipe = (n: number) => new Pipe(buffer, PIPES_START + n * Pipe.BYTES);
    this.buffer = buffer;
    this.#turn = new Int32Array(buffer, 0, 1);
    this.#view = new DataView(buffer);
    this.#values = new Float64Array(buffer, VALUES_START, VALUE_COUNT);
    this.stdin = pipe(0);
    this.stdout = pipe(1);
    this.stderr = pipe(2);
    this.unsupported = pipe(3);
    this.dialled = pipe(4);
  }

  /** The wall clock minus the monotonic clock. */
  get wallOffsetNs(): bigint {
    return this.#view.getBigInt64(WALL_OFFSET_START, true);
  }

  set wallOffsetNs(ns: bigint) {
    this.#view.setBigInt64(WALL_OFFSET_START, ns, true);
  }

  get(value: Value): number {
    return this.#values[value]!;
  }

  set(value: Value, number: number): void {
    this.#values[value] = number;
  }

  add(value: Value, amount: number): void {
    this.set(value, this.get(value) + amount);
  }

  /** Reads a value that is 0 or 1. */
  is(flag: Value): boolean {
    return this.get(flag) === 1;
  }

  /** Discards the values and the bytes that the previous program has left. */
  clear(): void {
    this.#values.fill(0);
    for (const pipe of [this.stdin, this.stdout, this.stderr]) pipe.read();
  }

  get turn(): Turn {
    return Atomics.load(this.#turn, 0) as Turn;
  }

  /** Gives the turn to the other thread. */
  pass(turn: Turn): void {
    Atomics.store(this.#turn, 0, turn);
    Atomics.notify(this.#turn, 0);
  }

  /**
   * Blocks for as long as the turn is `turn`. Returns `false` after a timeout.
   */
  waitWhile(turn: Turn, timeoutMs: number = Infinity): boolean {
    // The notification of an earlier turn can arrive late.
    while (this.turn === turn) {
      if (Atomics.wait(this.#turn, 0, turn, timeoutMs) === "timed-out") {
        return false;
      }
    }
    return true;
  }
}
