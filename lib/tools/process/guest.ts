/**
 * The interface of a guest: a program that runs only when it is told to, so
 * that its time can be simulated. It is either a traced process or WebAssembly.
 */
import type { Random } from "../../util/random.ts";
import type { Coverage } from "../languages/runtime.ts";
import type { NodeExperiment } from "./lock_experiment.ts";
import type {
  Machine,
  ProcessExit,
  ProcessOptions,
  Refusal,
  Usage,
} from "./machine.ts";
import type { NodeClock } from "./node_clock.ts";
import type { StartVariant } from "./start_variants.ts";

/** A program whose time, input and random numbers are all under control. */
export interface Guest {
  /** Adds bytes to the guest's stdin. The guest reads them when it runs. */
  write(bytes: Uint8Array): void;
  /** Closes the guest's stdin, after the bytes so far. */
  endInput(): void;
  /**
   * Runs the guest until it waits or ends, but for at most `calls` system
   * calls.
   *
   * @returns The time on the guest's clock at which it wants to continue, in
   * ns: `Infinity` if it waits only for input, and `undefined` if it is still
   * busy.
   * @throws {Unsupported}
   */
  run(calls: number): number | undefined;
  /**
   * Whether Gyre delays one of the guest's threads, which would otherwise run.
   */
  isHeldUp?(): boolean;
  usage(): Usage;
  coverage?(): Coverage | undefined;
  /**
   * Measures the guest's CPU time. Only the difference across a call of `run`
   * has a meaning.
   */
  cpuMs?(): number;
  /** Asks the memory probe inside the guest for a report. */
  askProbe?(): void;
  /** Reads the executables that the guest's processes run. */
  executables?(): Uint8Array[];
  /**
   * Makes the guest's runtimes print their stacks, and returns whether any of
   * its processes can. A process with an observer, which records the source
   * line of each message, writes the observer's report instead.
   *
   * @param loops Whether the guest is in an {@linkcode EndlessLoop}.
   */
  askForStacks?(loops: boolean): boolean;
  /**
   * Whether an observer inside one of the guest's processes waits for
   * `askForStacks`.
   */
  owesReport?(): boolean;
  /** Ends the guest, if it still runs, and frees its resources. */
  kill(): void;
}

/** The surroundings of a {@linkcode Guest}. */
export interface GuestHost {
  readonly clock: NodeClock;
  /** The id that the guest sees as that of its process. */
  readonly processId: number;
  readonly variant: StartVariant;
  /**
   * In an experiment, this decides on the thread switches instead of the seed.
   */
  readonly experiment?: NodeExperiment | undefined;
  /**
   * Returns a generator for one purpose. The seed, the guest and the purpose
   * decide its numbers.
   */
  random(purpose: string): Random;
  /** Takes bytes of the guest's stdout. The guest may reuse them afterwards. */
  output(bytes: Uint8Array): void;
  /** Whether the guest has printed so much that its run should end at once. */
  isPipeFull?(): boolean;
  /** Whether a run should end at the first stop after the guest has printed something. */
  stopsAtOutput?: (() => boolean) | undefined;
  /** Takes bytes of the guest's stderr. The guest may reuse them afterwards. */
  log(bytes: Uint8Array): void;
  /**
   * The guest has tried to use an address, or a system call, that virtual time
   * doesn't have.
   */
  refused(refusal: Refusal): void;
  /** The guest has ended by itself, during {@linkcode Guest.run}. */
  exited(exit: ProcessExit): void;
}

/** Creates the guests of one test. */
export interface Guests {
  /** The guests' working directory, if that is on the disk. */
  readonly cwd?: string;
  /** Prepares a program, without running any of its code. */
  create(
    program: Pick<
      ProcessOptions,
      "file" | "args" | "env" | "node" | "probe" | "reports" | "favoursMain"
    >,
    host: GuestHost,
  ): Guest;
  /** See {@linkcode Machine.findLeftoverFile}. */
  findLeftoverFile?: Machine["findLeftoverFile"];
  /** Frees the shared resources, after all guests were killed. */
  close(): void;
}

/** A guest does something that can't be simulated. */
export class Unsupported extends Error {
  /**
   * The user's next step, as a sentence without its full stop; empty if there
   * is none.
   */
  readonly nextStep: string;

  /** @param action Continues "n1 …", as in "stops a process with a signal". */
  constructor(action: string, nextStep: string = IN_REAL_TIME) {
    super(action);
    this.nextStep = nextStep;
  }
}

/** A guest computes for so long that virtual time can't go on. */
export class EndlessLoop extends Unsupported {}

/** The next step for most programs that virtual time can't run. */
export const IN_REAL_TIME =
  "Test it in real time, which is the default of gyre test";

/**
 * A guest that computes this long without a system call is ended, in ms of real
 * time.
 */
export const MAX_COMPUTE_MS = 5000;
