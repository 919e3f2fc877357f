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
  /** The index of the next entry to send (figure 2 of the Raft paper). */
  nextIndex: number;
  /** The index up to which the member's log is known to match the leader's (figure 2). */
  matchIndex = 0;
  state: "probe" | "replicate" | "snapshot" = "probe";
  /**
   * Whether the member has replied since the leader last checked for a majority.
   * Starts as `true`, so that the member has a full period in which to reply.
   */
  active = true;
  /**
   * The latest heartbeat round that the member has acknowledged. Rounds confirm
   * leadership for reads.
   */
  round = 0;
  /**
   * The index that a joining server must reach before it becomes a member. It is
   * `Infinity` until the leader sets a target.
   */
  catchUpIndex: number = Infinity;
  /** The snapshot being sent. Defined if and only if the state is `snapshot`. */
  snapshot: Snapshot | undefined;
  /** The number of characters of the snapshot that the member has received. */
  offset = 0;
  /** The last index of each message with entries in flight. */
  #inFlightLastIndexes: number[] = [];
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
    return this.#inFlightLastIndexes.length < limit;
  }

  /**
   * Records that entries were sent. In the `replicate` state, advances `nextIndex`
   * without waiting for the acknowledgement.
   *
   * @param lastIndex The index of the last entry sent.
   */
  recordSent(lastIndex: number): void {
    this.#inFlightLastIndexes.push(lastIndex);
    if (this.state === "replicate") this.nextIndex = lastIndex + 1;
  }

  /**
   * Records an acknowledgement, which may arrive out of order. Switches to the
   * `replicate` state, unless the member still needs the snapshot being sent.
   *
   * @param index The index up to which the member's log matches.
   */
  recordMatch(index: number): void {
    this.matchIndex = Math.max(this.matchIndex, index);
    this.nextIndex = Math.max(this.nextIndex, this.matchIndex + 1);
    // Acknowledged messages are no longer in flight. A probe doesn't advance
    // `nextIndex`, so it may extend to that index or beyond. Drop such a probe too,
    // because its entries will be sent again.
    this.#inFlightLastIndexes = this.#inFlightLastIndexes.filter((last) =>
      last > this.matchIndex && last < this.nextIndex
    );
    const stillNeedsSnapshot = this.snapshot !== undefined &&
      index < this.snapshot.index;
    if (stillNeedsSnapshot) return;
    this.state = "replicate";
    this.snapshot = undefined;
  }

  /**
   * Returns to the `probe` state.
   *
   * @param nextIndex The index to probe next. It is raised above `matchIndex` if
   * necessary.
   */
  probe(nextIndex: number): void {
    this.nextIndex = Math.max(nextIndex, this.matchIndex + 1);
    this.state = "probe";
    this.#inFlightLastIndexes = [];
    this.snapshot = undefined;
  }

  /**
   * Whether a rejected `appendEntries` is outdated, so that the leader should
   * ignore the rejection.
   *
   * @param prevLogIndex The `prevLogIndex` of the rejected message.
   */
  isStale(prevLogIndex: number): boolean {
    if (this.state === "snapshot") return true;
    if (prevLogIndex <= this.matchIndex) return true;
    // Only the answer to the latest probe counts.
    return this.state === "probe" && prevLogIndex !== this.nextIndex - 1;
  }

  /** Allows another probe, in case the previous probe was lost. */
  allowNextProbe(): void {
    if (this.state === "probe") this.#inFlightLastIndexes = [];
  }

  /** Switches to the `snapshot` state, starting at the first chunk. */
  becomeSnapshot(snapshot: Snapshot): void {
    this.state = "snapshot";
    this.snapshot = snapshot;
    this.offset = 0;
    this.#inFlightLastIndexes = [];
  }
}
