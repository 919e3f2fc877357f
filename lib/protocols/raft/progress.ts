/** The replication progress of a member, as its leader tracks it. */
import type { Snapshot } from "./messages.ts";

/**
 * The replication progress of a member. Its state decides how the leader sends
 * entries:
 * - `probe`: one message at a time, until the last matching index is known.
 * - `replicate`: several messages in flight.
 * - `snapshot`: a snapshot in chunks, because the log no longer contains the
 *   entries that the member needs.
 *
 * Invariant: `matchIndex < nextIndex`.
 */
export class Progress {
  /** The index of the next entry to send (figure 2). */
  nextIndex: number;
  /** The index up to which the member's log is known to match the leader's (figure 2). */
  matchIndex = 0;
  state: "probe" | "replicate" | "snapshot" = "probe";
  /** Whether the member has replied since the leader last checked for a majority. */
  active = true;
  /** The latest round of reads that the member has confirmed. */
  round = 0;
  /** For a server that is joining: the index that it must reach to become a member. */
  catchUpIndex = Infinity;
  /** The snapshot that is being sent. It is set exactly in the state `snapshot`. */
  snapshot: Snapshot | undefined;
  /** How much of the snapshot's data the member has. */
  offset = 0;
  /** The last index of each message with entries in flight. */
  #inFlight: number[] = [];
  readonly #maxInFlight: number;

  /**
   * @param nextIndex The index to probe first.
   * @param maxInFlight Maximum number of messages with entries in flight.
   */
  constructor(nextIndex: number, maxInFlight: number) {
    this.nextIndex = nextIndex;
    this.#maxInFlight = maxInFlight;
  }

  /** Whether the leader may send more entries now. */
  get maySend(): boolean {
    if (this.state === "snapshot") return false;
    const limit = this.state === "probe" ? 1 : this.#maxInFlight;
    return this.#inFlight.length < limit;
  }

  /**
   * Records that entries were sent.
   *
   * @param lastIndex The index of the last one.
   */
  recordSent(lastIndex: number): void {
    this.#inFlight.push(lastIndex);
    if (this.state === "replicate") this.nextIndex = lastIndex + 1;
  }

  /**
   * Records an acknowledgement. They may arrive out of order.
   *
   * @param index The index up to which the member's log matches.
   */
  recordMatch(index: number): void {
    this.matchIndex = Math.max(this.matchIndex, index);
    this.nextIndex = Math.max(this.nextIndex, this.matchIndex + 1);
    // Acknowledged messages have arrived. A probe that reaches `nextIndex` no longer
    // counts either, because its entries will be sent again.
    this.#inFlight = this.#inFlight.filter((last) =>
      last > this.matchIndex && last < this.nextIndex
    );
    if (this.snapshot && index < this.snapshot.index) return;
    this.state = "replicate";
    this.snapshot = undefined;
  }

  /**
   * Returns to the state `probe`.
   *
   * @param nextIndex The index to probe next.
   */
  probe(nextIndex: number): void {
    this.nextIndex = Math.max(nextIndex, this.matchIndex + 1);
    this.state = "probe";
    this.#inFlight = [];
    this.snapshot = undefined;
  }

  /**
   * Whether a refusal of entries is outdated.
   *
   * @param prevLogIndex The `prevLogIndex` of the refused message.
   */
  isStale(prevLogIndex: number): boolean {
    if (this.state === "snapshot") return true;
    if (prevLogIndex <= this.matchIndex) return true;
    // Only the answer to the latest probe counts.
    return this.state === "probe" && prevLogIndex !== this.nextIndex - 1;
  }

  /** Allows another probe, as the last one may have been lost. */
  retry(): void {
    if (this.state === "probe") this.#inFlight = [];
  }

  /** Starts to send a snapshot. */
  becomeSnapshot(snapshot: Snapshot): void {
    this.state = "snapshot";
    this.snapshot = snapshot;
    this.offset = 0;
    this.#inFlight = [];
  }
}
