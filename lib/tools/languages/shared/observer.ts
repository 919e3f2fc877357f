/**
 * Defines the protocol of observers. When a run fails, Gyre repeats it with an
 * observer, which records the stack behind each output and the lines that ran.
 * An observer writes one report when its process ends: a file `*.json` in the
 * folder that `GYRE_REPORTS` names.
 *
 * In virtual time, a signal asks for the report. Until then, an observer should
 * not read the clock, nor make a system call at which the tracer stops, because
 * either changes the run.
 * In real time, an observer creates the file "watching" in that folder at its
 * start, and reports as soon as the file "end" appears there.
 */
import type { Buffer } from "node:buffer";
import type { Place } from "./place.ts";

/** This variable names the folder for an observer's report. */
export const REPORTS_VARIABLE = "GYRE_REPORTS";
/** This variable is "1" in real time. */
export const REAL_TIME_VARIABLE = "GYRE_REAL_TIME";
/** The file with which an observer announces itself, in real time. */
export const WATCHING_FILE = "watching";
/** The file with which Gyre asks for the report, in real time. */
export const END_FILE = "end";
/**
 * The file with the machine's time in ms, as a 64-bit float. It is in the parent
 * of the folder for the report. An observer takes the times of lines from it,
 * and Gyre moves them to the clock of the run's messages.
 */
export const CLOCK_FILE = "clock";
/** An observer records no more output than this, in characters. */
export const MAX_RECORDED = 100_000_000;

/** The user's calls, innermost first. Those of libraries are left out. */
export type Stack = readonly Place[];

/** The observations about one process. */
export interface Report {
  /** The name of the runtime. */
  runtime: string;
  stacks: readonly Stack[];
  /** The writes to stdout in order, each with the index of its stack. */
  writes: readonly (readonly [stack: number, text: string])[];
  /** The user's files that are part of the program, if the observer can list them. */
  files?: readonly string[];
  /** The counts of the user's files. They are missing if they may be incomplete. */
  counts?: readonly LineCounts[] | undefined;
  /** The handlers that were blocked at the end. Threads that sleep, or wait for input or work, don't count. */
  waiting?: readonly Stack[];
  /** The threads and tasks that were waiting at the end, whether that is healthy or not, except those in `sleeping`. */
  parked?: readonly Stack[];
  /** The threads and tasks whose wait has a time limit, if the observer can tell them from the others. */
  sleeping?: readonly Stack[];
  /** The errors that have ended a task, and that nobody has seen. */
  uncaught?: readonly { text: string; stack: Stack }[];
  /** The place at which Gyre's library got the handler of each type of request. See {@linkcode asHandler}. */
  handlers?: readonly (readonly [type: string, stack: Stack])[];
  /** The code that was computing at the end. */
  running?: Stack | undefined;
  /** The calls with which the program has ended itself, such as `sys.exit`. */
  exit?: Stack | undefined;
  /** Set if a rejected promise has ended the program. `call` is the user's call whose promise lacks a `catch`. */
  unhandled?: { call: Place | undefined } | undefined;
  /** The calls that took a lock which was never released, although they have returned. */
  unreleased?: readonly Place[] | undefined;
  /** The time at which the program was built, in ms since 1970. Newer source may have other lines. */
  builtMs?: number;
}

/**
 * Reduces a stack to the line that registered a handler. The callers of that
 * line only set up the node.
 */
export function asHandler(stack: Stack): Stack {
  return stack.slice(0, 1).map((place) => ({ ...place, isHandler: true }));
}

/** How often the lines of a file ran in one process. Lines without code may be missing. */
export interface LineCounts {
  file: string;
  lines: readonly LineCount[];
}

/**
 * The count of one source line. It is the number of times that the line's first
 * statement has started, so the line that opens a branch has the count of its
 * condition. A line whose count is uncertain has no entry.
 */
export interface LineCount {
  line: number;
  count: number;
  /**
   * The time of the line's first run, in ms on the clock of the run's messages.
   * It is negative during the set-up, and missing if it is unknown.
   */
  firstMs?: number | undefined;
  /** The time of the line's last run, on the same clock. */
  lastMs?: number | undefined;
}

/** The memory of a stopped program. */
export interface Memory {
  /** The addresses between which its file is loaded. */
  start: number;
  end: number;
  /** Reads a range of memory. Bytes that can't be read are 0. */
  read(address: number, length: number): Buffer;
  /** Reads a 64-bit number. */
  word(address: number): number;
}

/** The registers from which a stack is read. */
export interface Registers {
  instruction: number;
  stack: number;
}

/** A thread at a write: its registers, or in WebAssembly the arguments of `fd_write`. */
export type Writer = Registers | { args: readonly number[] };

/** A block of line counters in a program's memory. */
export interface Counters {
  /** The line of each counter. */
  lines: readonly { file: string; line: number }[];
  /** Returns a copy of their values, or `undefined` if the memory is gone. */
  read(): BigUint64Array | undefined;
}

/** An observer that reads the memory of a stopped program from outside. */
export interface MemoryReader {
  /** Returns the addresses of a thread's calls, innermost first. */
  unwind(writer: Writer): number[];
  /**
   * Like `unwind`, for the thread that ends the program. There are no addresses
   * after a crash.
   *
   * @param thread It is missing in WebAssembly.
   */
  unwindExit(thread?: Registers): number[];
  /**
   * Returns the user's calls at an address. With inlining, there may be
   * several.
   */
  placesAt(address: number): Stack;
  /** Returns the user's source files. */
  files(): string[];
  /** Returns the program's line counters, if it has any. */
  counters(): Counters[];
  /** Returns the calls that left a lock held for which a thread waits. */
  unreleased(): Place[];
}
