/** The stdout of a simulated process, and the program that reads it. */
import type { Random } from "../../../util/random.ts";
import type { ExpectedOutput } from "./expected_output.ts";
import type { PipesWorld } from "./pipes_world.ts";
import type { TaskQueue } from "./task_queue.ts";

/**
 * The kinds of reader. A "quick" reader consumes a whole write immediately. A
 * "piecewise" reader consumes some or all of a write after a short delay. A
 * "stalling" reader consumes a whole write after a delay that sometimes lasts
 * seconds.
 */
const READER_KINDS = ["quick", "piecewise", "stalling"] as const;
type ReaderKind = typeof READER_KINDS[number];

/** The limit on a reader's delay when it doesn't stall. */
const MAX_DELAY_US = 1000;
const MAX_STALL_US = 3_000_000;
/** The probability that a "stalling" reader stalls on a write. */
const STALL_PROBABILITY = 0.1;

/** Options of a {@linkcode SimulatedStdout}. */
export interface StdoutOptions {
  world: PipesWorld;
  /** Chooses the kind of reader, and its delays. */
  random: Random;
  /** Runs the callbacks of completed writes. */
  tasks: TaskQueue;
  /** Checks the bytes that the reader consumes. */
  expected: ExpectedOutput;
  /** The time from which the reader starts no new stall. */
  stallsUntilUs: number;
}

/** A call of `write` that waits for the reader. */
interface PendingWrite {
  bytes: Uint8Array;
  resolve: (count: number) => void;
  reject: (error: Error) => void;
}

/**
 * A pipe whose reader may be slow, or disconnect. Callers must wait for each
 * write before starting the next.
 */
export class SimulatedStdout {
  readonly #options: StdoutOptions;
  readonly #readerKind: ReaderKind;
  #pendingWrite: PendingWrite | undefined;
  #isWriting = false;
  #isBroken = false;
  #failedAtUs: number | undefined;

  constructor(options: StdoutOptions) {
    this.#options = options;
    this.#readerKind = options.random.pick(READER_KINDS);
  }

  /** Whether the process has yet to learn the result of a write. */
  get isWriting(): boolean {
    return this.#isWriting;
  }

  /** Whether a write has neither been consumed nor failed. */
  get isWaitingForReader(): boolean {
    return this.#pendingWrite !== undefined;
  }

  /** The time at which a write last failed, if one has. */
  get failedAtUs(): number | undefined {
    return this.#failedAtUs;
  }

  /**
   * Starts a write. It resolves with the number of bytes that the reader has
   * consumed, and rejects if the pipe is broken.
   */
  write(bytes: Uint8Array): Promise<number> {
    // The reader must not expect replies that the process has dropped.
    this.#options.expected.removeDropped();
    this.#isWriting = true;
    return new Promise((resolve, reject) => {
      const write = { bytes, resolve, reject };
      this.#pendingWrite = write;
      if (this.#isBroken) this.#fail(write);
      else if (this.#readerKind === "quick") this.#consume(write, bytes.length);
      else this.#consumeLater(write);
    });
  }

  /**
   * Disconnects the reader, so that the pending write and all later ones fail.
   */
  breakPipe(): void {
    this.#isBroken = true;
    if (this.#pendingWrite) this.#fail(this.#pendingWrite);
  }

  #consumeLater(write: PendingWrite): void {
    const { world, random, tasks, stallsUntilUs } = this.#options;
    const nowUs = world.nowUs();
    const mayStall = this.#readerKind === "stalling" && nowUs < stallsUntilUs;
    const stalls = mayStall && random.chance(STALL_PROBABILITY);
    const delayUs = random.int(stalls ? MAX_STALL_US : MAX_DELAY_US);
    const { length } = write.bytes;
    const count = this.#readerKind === "piecewise"
      ? 1 + random.int(length)
      : length;
    world.schedule(nowUs + delayUs, () => {
      // In the meantime, the process may have ended or the pipe may have broken.
      const isPending = !tasks.isClosed && this.#pendingWrite === write;
      if (isPending) this.#consume(write, count);
    });
  }

  #consume({ bytes, resolve }: PendingWrite, count: number): void {
    const { world, expected } = this.#options;
    world.recordTransfer("write", count);
    expected.consume(bytes.subarray(0, count));
    this.#complete(() => resolve(count));
  }

  #fail({ reject }: PendingWrite): void {
    this.#failedAtUs = this.#options.world.nowUs();
    this.#complete(() => reject(new Error("broken pipe")));
  }

  /** Ends the pending write. The process learns the result in a later task. */
  #complete(settle: () => void): void {
    this.#pendingWrite = undefined;
    this.#options.tasks.addCompletion(() => {
      this.#isWriting = false;
      settle();
    });
  }
}
