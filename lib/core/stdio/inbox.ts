/** Reads the input, and tells the reaper when none is waiting. */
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
   * Whether reads need no other thread. If so, a read that still waits after a
   * timer of 0 ms proves that there is no input.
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
  /** Absent in a simulation, whose pipes need no estimates, and never make a writer wait. */
  arrivalTimes?: ArrivalTimes | undefined;
}

/** Reads the input on demand, as text. */
export class Inbox {
  readonly #options: InboxOptions;
  readonly #detector: EmptyPipeDetector;
  #hasEnded = false;
  /** Whether the latest read found the pipe full of messages. */
  #wasBacklog = false;
  #readableAt = 0;
  #isSingleLine = false;

  constructor(options: InboxOptions) {
    this.#options = options;
    this.#detector = new EmptyPipeDetector(options.loop, options.input);
  }

  /** The time at which the latest input became readable, or earlier, in ms on the node's clock. */
  get readableAt(): number {
    return this.#readableAt;
  }

  /** Whether the latest input was exactly one line. */
  get isSingleLine(): boolean {
    return this.#isSingleLine;
  }

  /** Returns the available input, or waits for some; `undefined` after its end. */
  async read(): Promise<string | undefined> {
    if (this.#hasEnded) return undefined;
    const { input, decoder } = this.#options;
    this.#beginRead();
    const count = await input.read(decoder.room);
    return this.#endRead(count);
  }

  #beginRead(): void {
    const { arrivalTimes } = this.#options;
    // A process's first timer takes 10 ms to set up, which must not delay its first reply.
    const isSecondRead = this.#detector.readsBegun === 1;
    if (isSecondRead) arrivalTimes?.watch();
    arrivalTimes?.begin();
    // The writer of a full pipe has more to write. The wait for it starts only now,
    // because handling the backlog may have taken long.
    if (this.#wasBacklog && arrivalTimes) this.#detector.expectMoreInput();
    this.#detector.beginRead();
  }

  /** Records what a read shows about the pipe, and returns its text. */
  #endRead(count: number | null): string {
    const { decoder, loop, nodeClock, arrivalTimes } = this.#options;
    const now = loop.now();
    const bytes = count ?? 0;
    this.#detector.endRead(bytes, now);
    this.#hasEnded = count === null;
    const arrivedAt = arrivalTimes?.end(bytes, now) ?? now;
    // The two clocks may have different origins, so only the age carries over.
    this.#readableAt = nodeClock.now() - (loop.now() - arrivedAt);
    const text = count === null ? decoder.end() : decoder.take(count);
    // Until the input ends, the decoder returns only whole lines.
    const hasSeveralLines = text.indexOf("\n") < text.length - 1;
    this.#isSingleLine = text !== "" && !hasSeveralLines;
    // One large message is no backlog.
    this.#wasBacklog = bytes >= FULL_PIPE_BYTES && hasSeveralLines;
    return text;
  }

  /**
   * Resolves once the pipe was empty after the call, and everything read by then
   * has been handled.
   *
   * @param lateMs The delay of the caller's timer beyond its due time.
   */
  caughtUp(lateMs: number): Promise<void> {
    return this.#detector.whenEmpty(lateMs);
  }

  /** Ends all checks and timers. Nobody waits for input any more. */
  async stop(): Promise<void> {
    this.#options.arrivalTimes?.stop();
    await this.#detector.stop();
  }
}
