/**
 * A simulated runtime for the library's real code that reads stdin and writes
 * stdout.
 */
import type { ServeOptions } from "../../../core/stdio/options.ts";
import type { PipeRuntime } from "../../../core/stdio/pipe_parts.ts";
import { TextLineStream } from "../../../core/stdio/text_line_stream.ts";
import type { Random } from "../../../util/random.ts";
import type { BytesOptions } from "./bytes_options.ts";
import type { Envelope } from "./envelope.ts";
import { ExpectedOutput } from "./expected_output.ts";
import type { PipesWorld } from "./pipes_world.ts";
import { SimulatedStdin } from "./simulated_stdin.ts";
import { SimulatedStdout } from "./simulated_stdout.ts";
import { TaskQueue } from "./task_queue.ts";

/**
 * Ways to ask a process to end. "broken pipe" means that nobody reads its
 * output any more.
 */
export const ENDINGS = ["end of input", "SIGTERM", "broken pipe"] as const;

/** One of the {@linkcode ENDINGS}. */
export type Ending = typeof ENDINGS[number];

const DEFAULT_LIMITS = {
  maxLineBytes: 16 * 1024 * 1024,
  maxOutputBytes: 512 * 1024,
};

/**
 * The time limit for an idle process to exit. The process gives its handlers
 * one second, which lasts two seconds if its clock runs at half speed. The
 * third second is a margin.
 */
const EXIT_TIMEOUT_US = 3_000_000;

/** {@linkcode ServeOptions} that always include a line splitter. */
type PipedServeOptions = ServeOptions & {
  lines: TransformStream<string, string>;
};

/**
 * The stdin, stdout, signals and event loop of one process. Nothing happens by
 * itself: the simulation calls {@linkcode Pipes.step} whenever the process may
 * run.
 */
export class Pipes {
  readonly stdin: SimulatedStdin;
  readonly #stdout: SimulatedStdout;
  readonly #expectedOutput: ExpectedOutput;
  readonly #tasks: TaskQueue;
  readonly #world: PipesWorld;
  readonly #options: Required<BytesOptions>;
  /** Resolves with the name of the signal that the process receives. */
  readonly #signal = Promise.withResolvers<string>();
  /**
   * Passes the next line to the node. Set while a line that has been read is
   * held back until the next step.
   */
  #releaseLine: (() => void) | undefined;
  /** How and when the process was asked to end, if it was. */
  #endRequest: { ending: Ending; atUs: number } | undefined;

  /**
   * @param random Chooses input chunk sizes and output delays.
   * @param stallsUntilUs The time until which the reader of stdout may stall
   *   for seconds.
   */
  constructor(
    world: PipesWorld,
    random: Random,
    options: BytesOptions,
    stallsUntilUs: number,
  ) {
    const {
      lines = () => new TextLineStream(),
      maxLineBytes = DEFAULT_LIMITS.maxLineBytes,
      maxOutputBytes = DEFAULT_LIMITS.maxOutputBytes,
    } = options;
    this.#world = world;
    this.#options = { lines, maxLineBytes, maxOutputBytes };
    this.#tasks = new TaskQueue(world);
    this.#expectedOutput = new ExpectedOutput(world, maxOutputBytes);
    this.#stdout = new SimulatedStdout({
      world,
      random,
      tasks: this.#tasks,
      expected: this.#expectedOutput,
      stallsUntilUs,
    });
    this.stdin = new SimulatedStdin(world, random, maxLineBytes);
  }

  /** The runtime that the process uses. */
  get runtime(): PipeRuntime {
    return {
      isSimulated: true,
      // `prompt` declares that reads don't depend on another thread.
      stdin: { prompt: true, read: (buffer) => this.#read(buffer) },
      stdout: { write: (bytes) => this.#stdout.write(bytes) },
      onSignals: () => ({ received: this.#signal.promise, stop: () => {} }),
      eventLoop: {
        now: () => this.#world.nowUs() / 1000,
        afterMicrotasks: (fn) => this.#tasks.addCompletion(fn),
        onNextTurn: (fn) => this.#tasks.addImmediate(fn),
        setTimer: (fn, delayMs) => this.#tasks.setTimer(fn, delayMs),
      },
    };
  }

  /**
   * Returns the process's limits, and a line splitter that releases one line
   * per step.
   */
  createServeOptions(): PipedServeOptions {
    const { lines: createSplitter, ...limits } = this.#options;
    const { writable, readable } = createSplitter();
    const gate = new TransformStream<string, string>({
      transform: async (line, controller) => {
        await new Promise<void>((resolve) => {
          this.#releaseLine = resolve;
          this.#world.wake();
        });
        controller.enqueue(line);
      },
    });
    return {
      lines: { writable, readable: readable.pipeThrough(gate) },
      ...limits,
    };
  }

  /** Whether {@linkcode Pipes.step} has anything to do. */
  get canStep(): boolean {
    return this.isReading || !this.#tasks.isEmpty;
  }

  /** Whether the next step passes a line to the node, or completes a read. */
  get isReading(): boolean {
    return this.hasLineForNode || this.stdin.canCompleteRead;
  }

  /** Whether the process has read a line that the node has yet to receive. */
  get hasLineForNode(): boolean {
    return this.#releaseLine !== undefined;
  }

  /**
   * Whether the process has unwritten output and no pending read. This is how
   * backpressure looks from outside the process.
   */
  get hasBackpressure(): boolean {
    return !this.stdin.hasPendingRead && this.isWriting;
  }

  /**
   * Whether the process has unwritten output. First removes any replies that
   * the process has dropped from the expected output.
   */
  get isWriting(): boolean {
    this.#expectedOutput.removeDropped();
    return this.#expectedOutput.byteCount > 0 || this.#stdout.isWriting;
  }

  /** The way in which the process was asked to end, if it was. */
  get ending(): Ending | undefined {
    return this.#endRequest?.ending;
  }

  /**
   * Whether a process that was asked to end should have exited by now: it is
   * idle, its output is written, and the exit timeout has passed since the
   * request. After a broken pipe, output may remain, and the timeout runs from
   * the last failed write. First removes any dropped replies from the expected
   * output.
   */
  get isOverdue(): boolean {
    this.#expectedOutput.removeDropped();
    if (this.#endRequest === undefined) return false;
    if (this.canStep || this.stdin.hasChunksInFlight) return false;
    // A timeout that began before this time has expired.
    const cutoffUs = this.#world.nowUs() - EXIT_TIMEOUT_US;
    if (this.ending === "broken pipe") {
      // A process notices a broken pipe only when a write fails.
      const { failedAtUs } = this.#stdout;
      return failedAtUs !== undefined && failedAtUs < cutoffUs;
    }
    const isFlushed = this.#expectedOutput.byteCount === 0;
    return isFlushed && this.#endRequest.atUs < cutoffUs;
  }

  /**
   * Does the first of these that is possible: pass a line to the node, complete
   * a read, run a task.
   */
  step(): void {
    const releaseLine = this.#releaseLine;
    this.#releaseLine = undefined;
    if (releaseLine) return releaseLine();
    const hasRead = this.stdin.completeRead();
    if (!hasRead) this.#tasks.runNext();
  }

  /**
   * Records that a line that the node has sent must appear on stdout. The
   * process may drop the line instead once `expiresAtMs` has passed. Does
   * nothing if the pipe is broken, as no line can appear then.
   */
  expectOutput(envelope: Envelope, expiresAtMs = Infinity): void {
    if (this.ending !== "broken pipe") {
      this.#expectedOutput.add(envelope, expiresAtMs);
    }
  }

  /**
   * Sets the function that returns the number of expired replies that the
   * process has dropped.
   */
  trackDroppedReplies(countDropped: () => number): void {
    this.#expectedOutput.trackDropped(countDropped);
  }

  /**
   * Reports a violation if an idle process has stopped writing or reading,
   * unless it was asked to end.
   */
  checkIdle(): void {
    this.#expectedOutput.removeDropped();
    if (this.canStep || this.ending !== undefined) return;
    const { lineCount, byteCount } = this.#expectedOutput;
    if (lineCount > 0 && !this.#stdout.isWaitingForReader) {
      this.#world.reportViolation(
        `the idle process doesn't write ${lineCount} pending lines`,
      );
    }
    // With no output left to write, backpressure is no reason to stop reading.
    if (byteCount === 0 && !this.stdin.hasPendingRead) {
      this.#world.reportViolation("the idle process doesn't read its input");
    }
  }

  /** Asks the process to end. */
  end(ending: Ending): void {
    this.#endRequest = { ending, atUs: this.#world.nowUs() };
    if (ending === "end of input") this.stdin.close();
    else if (ending === "broken pipe") this.#stdout.breakPipe();
    else this.#tasks.addCompletion(() => this.#signal.resolve(ending));
    this.#world.wake();
  }

  /**
   * Ignores the future tasks of a killed process. Its pending write never
   * reaches the reader.
   */
  kill(): void {
    this.#tasks.close();
  }

  /**
   * Checks that the process had a reason to exit, and has left nothing undone.
   *
   * @param nodeTimerCount The number of timers that its node still has.
   */
  checkExit(code: number, nodeTimerCount: number): void {
    const exitText = `the process ended with exit code ${code}`;
    const expectedCode = this.ending === "broken pipe" ? 1 : 0;
    if (this.ending === undefined) {
      this.#world.reportViolation(
        `${exitText} although nothing asked it to end`,
      );
    } else if (code !== expectedCode) {
      this.#world.reportViolation(`${exitText} after "${this.ending}"`);
    }
    const leftovers = this.#describeLeftovers(nodeTimerCount);
    if (leftovers !== undefined) {
      this.#world.reportViolation(`after the process had ended, ${leftovers}`);
    }
  }

  #describeLeftovers(nodeTimerCount: number): string | undefined {
    this.#expectedOutput.removeDropped();
    const unreadCount = this.stdin.unreadLineCount +
      this.stdin.pendingSkipCount;
    if (this.ending === "end of input" && unreadCount > 0) {
      return `the node had not got ${unreadCount} lines`;
    }
    const unwrittenCount = this.#expectedOutput.lineCount;
    if (this.ending !== "broken pipe" && unwrittenCount > 0) {
      return `${unwrittenCount} lines were unwritten`;
    }
    const { timerCount } = this.#tasks;
    if (timerCount > 0) return `${timerCount} timers were still set`;
    if (nodeTimerCount > 0) return "timers of the node were still set";
    return undefined;
  }

  /**
   * Starts a read. Reports a violation if the output buffer is more than half
   * full, because the process must then apply backpressure. A broken pipe is
   * exempt, because its output can never be written.
   */
  #read(buffer: Uint8Array): Promise<number | null> {
    this.#expectedOutput.removeDropped();
    const { byteCount } = this.#expectedOutput;
    const limitBytes = this.#options.maxOutputBytes / 2;
    if (byteCount > limitBytes && this.ending !== "broken pipe") {
      this.#world.reportViolation(
        `the process reads stdin while ${byteCount} bytes are unwritten (limit: ${limitBytes})`,
      );
    }
    return this.stdin.read(buffer);
  }
}
