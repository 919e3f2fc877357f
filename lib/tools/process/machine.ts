/**
 * The interface of all ways to run a user's program: real, traced, and
 * WebAssembly.
 */
import type { Scheduler } from "../../testing/util/scheduler.ts";
import type { Coverage, Variables } from "../languages/runtime.ts";

/** The end of a process: by itself, or by a signal. */
export interface ProcessExit {
  /** The exit code; `null` after a signal. */
  code: number | null;
  /** The signal, such as "SIGKILL"; `null` after an exit. */
  signal: string | null;
}

/** Continues a sentence about a process, as in "exited with code 2". */
export function exitText({ code, signal }: ProcessExit): string {
  return signal === null ? `exited with code ${code}` : `got ${signal}`;
}

/** A program, and the receivers of its output. */
export interface ProcessOptions {
  /** Path of the program. */
  file: string;
  /**
   * The program's arguments.
   *
   * @default {[]}
   */
  args?: readonly string[];
  /** The variables that the program gets besides those of Gyre. */
  env?: Variables | undefined;
  /**
   * The id of the program's node. A WebAssembly program gets the files of the
   * node's previous process.
   */
  node?: string;
  /**
   * Whether the program must find its whole input, already closed, when it
   * starts. In virtual time, it always does.
   */
  isPiped?: boolean;
  /**
   * Whether the main thread runs whenever it can, and each write to stdout
   * takes a moment. The program then exits as early as it ever could. This
   * needs the tracer.
   */
  favoursMain?: boolean | undefined;
  /**
   * In virtual time, an earlier time of the test at which the program's start counts as
   * begun, in µs. Its runtime then starts in the same way for all seeds.
   */
  launchUs?: number | undefined;
  /** The file that gets the program's stderr. An existing file is continued. */
  logFile?: string | undefined;
  /** Called if the log file can't be written any further, as on a full disk. */
  onLogError?: ((error: Error) => void) | undefined;
  /** Connects probes: code inside the program that reports through stderr. */
  probe?: {
    /** Adds the variables that load the probes. */
    variables(env: Variables): Variables;
    /**
     * Gets each line of stderr first. Returns whether the line is a probe's
     * report, and so no part of the log.
     */
    takes(line: string): boolean;
  } | undefined;
  /**
   * If the program is observed, the folder for the observers' reports on the
   * source line of each message. This needs virtual time.
   */
  reports?: string | undefined;
  /** Gets each line of the program's stdout, without the line break. */
  onLine(line: string): void;
  /** Gets the start of each line of the program's stdout that is too long. */
  onLongLine?(start: string): void;
  /** Gets each line of the program's stderr. */
  onLog?(line: string): void;
  /** Called when the program has ended, and all of its output has been read. */
  onExit?(exit: ProcessExit): void;
  /**
   * Replaces the SIGKILL that a real process sends by itself: to its children
   * after its exit, and when `stop` takes too long. The function must send that
   * signal, but may delay it.
   */
  kill?(): void;
  /**
   * Called when the program is ended because it did something that can't be
   * simulated, such as "is a 32-bit program". The text may end with a next
   * step.
   */
  onUnsupported?(action: string): void;
  /**
   * Called when the program seems to be in an endless loop. Its stacks follow
   * in its log. Then `onUnsupported` is called, unless the test is already
   * over.
   */
  onLoop?(): void;
  /**
   * Called before a program in virtual time is asked for its stacks. Its
   * process also asks by itself, for example when it notices an endless loop.
   */
  onStackRequest?(): void;
  /** Called before each of the program's turns in virtual time. */
  beforeRun?: (() => void) | undefined;
  /**
   * Called after each of the program's turns in virtual time, with the real
   * time that the turn took.
   */
  onRun?: ((ms: number, hadInput: boolean) => void) | undefined;
  /**
   * Called repeatedly while the process computes in virtual time without
   * output. Virtual time stands still, so the caller may use it to report
   * progress. Returns whether to treat the computation as an endless loop now.
   */
  checkForStall?: (() => boolean) | undefined;
  /** Returns whether a client's request has arrived since its last message. */
  hasRequest?: (() => boolean) | undefined;
  /** Returns whether the test drops all further lines of the program's stdout. */
  isIgnored?: (() => boolean) | undefined;
  /**
   * Returns whether the test may kill the program at its next line of stdout. In
   * virtual time, a native program then stops before it can write to a file.
   */
  stopsAtOutput?: (() => boolean) | undefined;
}

/** The errors of a node's clocks. */
export interface ClockFault {
  /** The speed of both clocks: 1 is correct. */
  rate: number;
  /** The error of the wall clock, in ms. */
  offsetMs: number;
}

/**
 * The resources that a program holds, with all processes that it has started.
 */
export interface Usage {
  /** The program's own memory, without the files that it has mapped. */
  bytes: number;
  threads: number;
  /** The program's open file descriptors. */
  files: number;
}

/** A program's attempt to use something that virtual time doesn't have. */
export interface Refusal {
  kind: "address" | "call";
  /**
   * For example "127.0.0.1:6379", the path of a Unix socket, or
   * "io_uring_setup".
   */
  name: string;
  /** Whether libraries make this attempt without needing it to succeed. */
  isProbe: boolean;
}

/** A running program, with all processes that it has started. */
export interface NodeProcess {
  /**
   * Resolves when the program has ended and all of its output has been read.
   */
  readonly exited: Promise<ProcessExit>;
  /** The latest lines of the program's stderr. */
  readonly log: readonly string[];
  /** The text in the program's stdout since the last line break. */
  readonly unfinished: string;
  /**
   * The refusal that may have stopped the program, as it has sent nothing
   * since.
   */
  readonly needed?: Refusal | undefined;
  /** Writes a line to the program's stdin. The line must have no line break. */
  send(line: string): void;
  /**
   * Closes the program's stdin. Most programs then flush their output and end.
   */
  endInput(): void;
  signal(name: "SIGKILL" | "SIGSTOP" | "SIGCONT"): void;
  /**
   * Changes the program's clocks from now on. A real process has no such
   * method.
   */
  setClock?: ((fault: ClockFault) => void) | undefined;
  /** Measures the program. A real process has no such method. */
  usage?: (() => Usage) | undefined;
  /**
   * Says which kinds of bugs the program's run could show. It must still be
   * running.
   */
  coverage?: (() => Coverage | undefined) | undefined;
  /**
   * Asks the program's probe for a report, for probes that can't poll a file.
   */
  askProbe?: (() => void) | undefined;
  /**
   * Reads the executables that the program's processes run. Only a traced
   * program has any.
   */
  executables?: (() => Uint8Array[]) | undefined;
  /**
   * Makes the program's runtime print the stacks of its threads to its log, if
   * the runtime supports it. All further output goes there, too, and the
   * program may end. Call it once the test's time has stopped.
   */
  dumpStacks?: (() => Promise<void> | void) | undefined;
  stop(): Promise<ProcessExit>;
}

/** The time of one test: real or virtual. */
export interface TestTime extends Scheduler {
  sleep(ms: number): Promise<void>;
  /**
   * Stops virtual time until the result is called, so that a caller may await
   * something else.
   */
  hold?(): () => void;
  /** Cancels all calls. */
  stop(): void;
}

/** Runs the programs of one test. */
export interface Machine {
  readonly time: TestTime;
  /**
   * The programs' working directory, if that is on the disk. `close` removes
   * it.
   */
  readonly cwd?: string | undefined;
  /**
   * Starts a program as a new process.
   *
   * @throws {Error} The program can't be started.
   */
  start(options: ProcessOptions): Promise<NodeProcess>;
  /**
   * Returns the path of a file of their own that the programs have read, and that an
   * earlier run had left outside their working directory. Only the tracer can tell.
   */
  findLeftoverFile?: (() => string | undefined) | undefined;
  /** Frees the machine's resources, after all programs have ended. */
  close(): void;
}

/** The timing of programs in virtual time. */
export interface Pace {
  /**
   * The mean time for which a node is busy before it reads new input, in ms.
   */
  busyMs: number;
  /**
   * Whether threads are also held up at their system calls and locks, so that
   * handlers overlap.
   */
  interleaves: boolean;
  /**
   * Whether runtimes are told to collect garbage early, so that it doesn't look
   * like growth.
   */
  collectsEarly?: boolean;
}

/**
 * This system or runtime can't run a program in the requested way. The message
 * says what works instead.
 */
export class MachineError extends Error {}
