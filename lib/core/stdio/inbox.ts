/**
 * Reads a node's input, and detects when no unread input is left. The node
 * waits for that before it expires RPCs, whose replies may be in the pipe.
 */
import { type ArrivalTimes, FULL_PIPE_BYTES } from "./arrivals.ts";
import { EmptyPipeDetector } from "./empty_pipe.ts";
import type { EventLoop } from "./event_loop.ts";
import type { InputDecoder } from "./input_decoder.ts";

/** A stream to read from, such as `Deno.stdin`. */
export interface Input {
  /**
   * Reads the available bytes, or waits for some.
   *
   * @param buffer Receives the bytes.
   * @returns The number of bytes; `null` at the end of the input.
   */
  read(buffer: Uint8Array): Promise<number | null>;
  /**
   * Whether reads complete on the main thread. If so, a read that is still
   * pending after a 0 ms timer proves that no input is available.
   *
   * @default {false}
   */
  readonly prompt?: boolean;
}

/** Options of an {@linkcode Inbox}. */
export interface InboxOptions {
  input: Input;
  decoder: InputDecoder;
  loop: EventLoop;
  /** The clock that {@linkcode Inbox.readableAt} refers to. */
  nodeClock: { now(): number };
  /**
   * Estimates when input arrived. Omitted in a simulation, where no estimate is
   * needed and pipes never block the writer.
   */
  arrivalTimes?: ArrivalTimes | undefined;
}

/** Reads the input on demand, as text. */
export class Inbox {
  readonly #options: InboxOptions;
  readonly #detector: EmptyPipeDetector;
  #hasEnded = false;
  /** Whether the latest read found the pipe full of messages. */
  #foundBacklog = false;
  #readableAt = 0;
  #isSingleLine = false;

  constructor(options: InboxOptions) {
    this.#options = options;
    this.#detector = new EmptyPipeDetector(options.loop, options.input);
  }

  /**
   * A conservative estimate of when the latest input became readable, in ms on
   * the node's clock.
   */
  get readableAt(): number {
    return this.#readableAt;
  }

  /** Whether the latest input was exactly one line. */
  get isSingleLine(): boolean {
    return this.#isSingleLine;
  }

  /**
   * Waits for input, and returns its complete lines as one string, which is
   * empty if no line is complete yet. At the end of the input, returns the
   * unfinished line, if any. Later calls return `undefined`.
   */
  async read(): Promise<string | undefined> {
    if (this.#hasEnded) return undefined;
    const { input, decoder } = this.#options;
    this.#beginRead();
    const result = await input.read(decoder.readBuffer);
    return this.#endRead(result);
  }

  #beginRead(): void {
    const { arrivalTimes } = this.#options;
    // Setting up a process's first timer takes 10 ms. The checks start with the
    // second read, so that they don't delay the first reply.
    const isSecondRead = this.#detector.startedReadCount === 1;
    if (isSecondRead) arrivalTimes?.startChecks();
    arrivalTimes?.beginRead();
    // If the pipe was full, the writer probably has more to send. The grace
    // period starts only now, because handling the backlog may have been slow.
    const canWriterBlock = arrivalTimes !== undefined; // false in a simulation
    if (this.#foundBacklog && canWriterBlock) this.#detector.expectMoreInput();
    this.#detector.beginRead();
  }

  /** Records what a read shows about the pipe, and returns its text. */
  #endRead(result: number | null): string {
    const { decoder, loop, nodeClock, arrivalTimes } = this.#options;
    const now = loop.now();
    const byteCount = result ?? 0;
    this.#detector.endRead(byteCount, now);
    this.#hasEnded = result === null;
    const readableAtOnLoopClock = arrivalTimes?.endRead(byteCount, now) ?? now;
    // The two clocks may have different origins, so only the age carries over.
    this.#readableAt = nodeClock.now() - (loop.now() - readableAtOnLoopClock);
    const text = result === null ? decoder.end() : decoder.decodeRead(result);
    // Until the input ends, the decoder returns only whole lines. A newline before
    // the last character therefore means that a second line follows.
    const hasSeveralLines = text.indexOf("\n") < text.length - 1;
    this.#isSingleLine = text !== "" && !hasSeveralLines;
    // A single large message does not count as a backlog.
    this.#foundBacklog = byteCount >= FULL_PIPE_BYTES && hasSeveralLines;
    return text;
  }

  /**
   * Resolves the next time that the pipe is found empty and all input has been
   * handled. After another call or `stop`, a pending promise never settles.
   *
   * @param lateMs The time by which the caller's timer fired late.
   */
  caughtUp(lateMs: number): Promise<void> {
    return this.#detector.whenEmpty(lateMs);
  }

  /** Stops all timers, and abandons a pending `caughtUp`. */
  async stop(): Promise<void> {
    this.#options.arrivalTimes?.stop();
    await this.#detector.stop();
  }
}
