/**
 * Notices a guest that prints to stdout without end. Printing takes almost no
 * virtual time, so such a guest would hold up a test for hours.
 *
 * Output is counted in bytes and in pieces. A piece is a line, or a write
 * without a line break.
 */
import { formatThousands } from "../util/format_thousands.ts";
import { EndlessLoop } from "./guest.ts";
import { countLines } from "./lines.ts";
import { LOOK_FOR_LOOP } from "./loop_watch.ts";

/** An amount of output. */
export interface Amount {
  pieces: number;
  bytes: number;
}

/**
 * The most output of a guest between two waits. It allows a burst of 60,000
 * messages with two writes each, and a line of the maximum length.
 */
export const MAX_OUTPUT: Amount = { pieces: 150_000, bytes: 128e6 };
/**
 * A guest that has printed this much may already be in its loop. It is the limit
 * for a guest that the test ignores, whether that waits or not.
 */
export const SUSPECT_OUTPUT: Amount = { pieces: 5000, bytes: 1e6 };
/**
 * No limit applies to a guest that prints at most this many pieces for each line
 * of its input. It may never wait, because it polls or has a backlog.
 */
export const PIECES_PER_INPUT = 100;

/** Counts the input and the output of one guest. */
export class OutputWatch {
  readonly #isIgnored: () => boolean;
  #inputLines = 0;
  #output: Amount = { pieces: 0, bytes: 0 };

  /** @param isIgnored Returns whether the test drops the guest's output. */
  constructor(isIgnored: () => boolean = () => false) {
    this.#isIgnored = isIgnored;
  }

  /** Whether the guest may be in a loop that prints. */
  get isSuspect(): boolean {
    return this.#exceeds(SUSPECT_OUTPUT);
  }

  /**
   * Whether the guest should run no further, as if nobody emptied its pipe. Its
   * output is ignored, so the test can reach its verdict without it.
   */
  get isPipeFull(): boolean {
    return this.isSuspect && this.#isIgnored();
  }

  /** Notes that the guest has been given lines. */
  recordInput(bytes: Uint8Array): void {
    this.#inputLines += countLines(bytes);
  }

  /** Notes that the guest has written to stdout. */
  recordOutput(bytes: Uint8Array): void {
    this.#output.pieces += Math.max(1, countLines(bytes));
    this.#output.bytes += bytes.length;
  }

  /**
   * Checks the output after a run of the guest.
   *
   * @throws {EndlessLoop}
   */
  checkRun({ hasWaited }: { hasWaited: boolean }): void {
    if (this.#isIgnored()) return;
    if (hasWaited) {
      this.#inputLines = 0;
      this.#output = { pieces: 0, bytes: 0 };
    }
    if (!this.#exceeds(MAX_OUTPUT)) return;
    const amount = this.#output.bytes > MAX_OUTPUT.bytes
      ? `${MAX_OUTPUT.bytes / 1e6} MB`
      : `${formatThousands(MAX_OUTPUT.pieces)} times`;
    throw new EndlessLoop(
      `prints ${amount} to stdout without waiting`,
      LOOK_FOR_LOOP,
    );
  }

  #exceeds(limit: Amount): boolean {
    const { pieces, bytes } = this.#output;
    if (pieces <= PIECES_PER_INPUT * this.#inputLines) return false;
    return pieces > limit.pieces || bytes > limit.bytes;
  }
}
