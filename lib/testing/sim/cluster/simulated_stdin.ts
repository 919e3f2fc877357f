/** The stdin of a simulated process. */
import type { Random } from "../../../util/random.ts";
import { mayAnswer, type ObservedRpc } from "../../checkers/observed_rpc.ts";
import type { Envelope } from "./envelope.ts";
import {
  BYTE_ORDER_MARK,
  LineEncoder,
  type Termination,
} from "./line_encoder.ts";
import { type PipesWorld, quoteLine } from "./pipes_world.ts";

/** The probability that the stream starts with a byte order mark. */
const BYTE_ORDER_MARK_PROBABILITY = 0.1;
/** The probability that the rest of a line is sent without drawing a split. */
const SINGLE_CHUNK_PROBABILITY = 0.7;
/** The probability that a chunk follows the previous one without a delay. */
const NO_DELAY_PROBABILITY = 0.5;
const MAX_CHUNK_DELAY_US = 1000;
/** A process reports at most this many bytes of a line that it skips. */
const SKIPPED_PREFIX_BYTES = 100;
const LINE_FEED = 0x0a;

// `ignoreBOM` keeps a leading byte order mark in the decoded text.
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** A line that the node has yet to receive. */
interface ExpectedLine {
  envelope: Envelope;
  /** The line as it was written, which may have padding. */
  text: string;
}

/** A call of `read` that has not completed. */
interface PendingRead {
  buffer: Uint8Array;
  resolve: (count: number | null) => void;
}

/**
 * Delivers lines in chunks of random size, and checks that the process
 * reassembles the lines. The process must pass each line to the node in order,
 * but skip lines that are too long or not valid UTF-8.
 */
export class SimulatedStdin {
  readonly #world: PipesWorld;
  readonly #random: Random;
  readonly #maxLineBytes: number;
  readonly #encoder: LineEncoder;
  /** The chunks that have arrived and are unread. */
  readonly #unreadChunks: Uint8Array[] = [];
  /** The lines that have arrived in full, and that the node must receive. */
  readonly #expectedLines: ExpectedLine[] = [];
  /** The prefix of each line that the process has yet to skip. */
  readonly #expectedSkips: string[] = [];
  #inFlightChunkCount = 0;
  #lastChunkArrivesAtUs = 0;
  #pendingRead: PendingRead | undefined;
  #isClosed = false;

  constructor(world: PipesWorld, random: Random, maxLineBytes: number) {
    this.#world = world;
    this.#random = random;
    this.#maxLineBytes = maxLineBytes;
    this.#encoder = new LineEncoder(random, maxLineBytes);
    if (random.chance(BYTE_ORDER_MARK_PROBABILITY)) {
      this.#unreadChunks.push(new TextEncoder().encode(BYTE_ORDER_MARK));
    }
  }

  /**
   * The number of lines that have arrived, and that the node has yet to
   * receive.
   */
  get unreadLineCount(): number {
    return this.#expectedLines.length;
  }

  /** The number of lines that the process has yet to skip. */
  get pendingSkipCount(): number {
    return this.#expectedSkips.length;
  }

  get hasChunksInFlight(): boolean {
    return this.#inFlightChunkCount > 0;
  }

  get hasPendingRead(): boolean {
    return this.#pendingRead !== undefined;
  }

  /** Whether a read is pending, and would get bytes or the end of the input. */
  get canCompleteRead(): boolean {
    return this.hasPendingRead && this.#isReadable;
  }

  get #isReadable(): boolean {
    const isAtEnd = this.#isClosed && !this.hasChunksInFlight;
    return this.#unreadChunks.length > 0 || isAtEnd;
  }

  /** Whether an unread line is the reply to an RPC. */
  hasUnreadReply(rpc: ObservedRpc): boolean {
    return this.#expectedLines.some((line) => isReplyTo(rpc, line.envelope));
  }

  /**
   * Writes a line into the pipe, and records whether the process must pass it
   * to the node or skip it.
   */
  deliver(envelope: Envelope, termination: Termination = "terminated"): void {
    const line = this.#encoder.encode(envelope, termination);
    const bytes = termination === "terminated" ? appendLineFeed(line) : line;
    const mustBeSkipped = line.length > this.#maxLineBytes || !isUtf8(line);
    if (mustBeSkipped) {
      const prefix = line.subarray(0, SKIPPED_PREFIX_BYTES);
      this.#expectedSkips.push(decodeLine(prefix));
      this.#sendInChunks(bytes);
    } else {
      this.#sendInChunks(bytes, { envelope, text: decodeLine(line) });
    }
  }

  /** Ends the input after the lines that have been delivered. */
  close(): void {
    this.#isClosed = true;
  }

  /**
   * Starts a read. It resolves with the number of bytes, or `null` at the end
   * of the input.
   */
  read(buffer: Uint8Array): Promise<number | null> {
    return new Promise((resolve) => {
      this.#pendingRead = { buffer, resolve };
      this.#world.wake();
    });
  }

  /** Completes the pending read, if possible. Returns whether it did. */
  completeRead(): boolean {
    if (this.#pendingRead === undefined) return false;
    if (!this.#isReadable) return false;
    const { buffer, resolve } = this.#pendingRead;
    this.#pendingRead = undefined;
    const count = this.#fill(buffer);
    this.#world.recordTransfer("read", count);
    // The input was readable, so it yields no bytes only if it has ended.
    const isEndOfInput = count === 0;
    resolve(isEndOfInput ? null : count);
    return true;
  }

  /**
   * Consumes the next expected line, and returns its envelope. Reports a
   * violation if the node received a different line.
   */
  consumeExpectedLine(line: string): Envelope | undefined {
    const expected = this.#expectedLines.shift();
    if (expected?.text !== line) {
      const quotedExpected = quoteLine(expected?.text);
      const quotedActual = quoteLine(line);
      this.#world.reportViolation(
        `the node got ${quotedActual} from stdin instead of ${quotedExpected}`,
      );
    }
    return expected?.envelope;
  }

  /**
   * Consumes the next expected skip. Reports a violation unless it matches
   * `prefix`, the beginning of the line that the process skipped.
   */
  consumeExpectedSkip(prefix: string): void {
    const expected = this.#expectedSkips.shift();
    const isMatch = expected !== undefined &&
      stripFraming(expected) === stripFraming(prefix);
    if (isMatch) return;
    const quotedExpected = quoteLine(expected);
    this.#world.reportViolation(
      `the process skipped ${quoteLine(prefix)} instead of ${quotedExpected}`,
    );
  }

  /** Sends bytes. The node must receive `expected`, if any, once all arrive. */
  #sendInChunks(bytes: Uint8Array, expected?: ExpectedLine): void {
    let start = 0;
    while (start < bytes.length) {
      const end = start + this.#drawChunkLength(bytes.length - start);
      const completedLine = end === bytes.length ? expected : undefined;
      this.#sendChunk(bytes.subarray(start, end), completedLine);
      start = end;
    }
  }

  /** Returns a length from 1 to `maxLength`. */
  #drawChunkLength(maxLength: number): number {
    if (this.#random.chance(SINGLE_CHUNK_PROBABILITY)) return maxLength;
    return 1 + this.#random.int(maxLength);
  }

  /** Delivers a chunk after a random delay, preserving the order of chunks. */
  #sendChunk(chunk: Uint8Array, completedLine: ExpectedLine | undefined): void {
    const delayUs = this.#random.chance(NO_DELAY_PROBABILITY)
      ? 0
      : this.#random.int(MAX_CHUNK_DELAY_US);
    const arrive = () => {
      this.#unreadChunks.push(chunk);
      if (completedLine) this.#expectedLines.push(completedLine);
      this.#world.wake();
    };
    if (!this.hasChunksInFlight && delayUs === 0) return arrive();
    this.#inFlightChunkCount++;
    const earliestUs = Math.max(
      this.#world.nowUs(),
      this.#lastChunkArrivesAtUs,
    );
    this.#lastChunkArrivesAtUs = earliestUs + delayUs;
    this.#world.schedule(this.#lastChunkArrivesAtUs, () => {
      this.#inFlightChunkCount--;
      arrive();
    });
  }

  /** Moves as many bytes as fit into a buffer, and returns the byte count. */
  #fill(buffer: Uint8Array): number {
    let count = 0;
    while (count < buffer.length) {
      const chunk = this.#unreadChunks.shift();
      if (chunk === undefined) break;
      const head = chunk.subarray(0, buffer.length - count);
      buffer.set(head, count);
      count += head.length;
      if (head.length < chunk.length) {
        this.#unreadChunks.unshift(chunk.subarray(head.length));
      }
    }
    return count;
  }
}

function isReplyTo(rpc: ObservedRpc, { src, message }: Envelope): boolean {
  return message?.body.in_reply_to === rpc.id && mayAnswer(rpc, src);
}

function appendLineFeed(line: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(line.length + 1);
  bytes.set(line);
  bytes[line.length] = LINE_FEED;
  return bytes;
}

/** Decodes a line, without a final carriage return. */
function decodeLine(bytes: Uint8Array): string {
  return decoder.decode(bytes).replace(/\r$/, "");
}

/** Removes a leading byte order mark and a final carriage return. */
function stripFraming(line: string): string {
  return line.replace(/^\ufeff|\r$/g, "");
}

function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
