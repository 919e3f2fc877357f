/** The statistics that a node reports about its RPCs. */

/**
 * The result of one reap: a pass that times out expired RPCs. A reap that finds no
 * expired callbacks is not reported.
 */
export interface ReapReport {
  /** Number of expired callbacks. */
  count: number;
  /** Age of the oldest expired callback when it was reaped, in ms. */
  oldestAgeMs: number;
  /** Number of callbacks still pending. */
  remaining: number;
}

/**
 * The outcome of a reply: `replied` if it settled its RPC, otherwise the reason
 * why it did not.
 */
export type ReplyOutcome =
  | "replied"
  | "late"
  | "duplicate"
  | "stray"
  | "unknown";

/** Counters of RPCs and replies since the node was created. */
export interface PendingRpcsStats {
  /** Pending callbacks. */
  pending: number;
  /** Maximum number of callbacks pending at once. */
  pending_max: number;
  /** Callbacks registered. */
  registered: number;
  /** Callbacks invoked with a reply, including error replies. */
  replied: number;
  /** Callbacks invoked with a timeout error. */
  reaped: number;
  /** Callbacks of cancelled RPCs. */
  cancelled: number;
  /** Replies to RPCs that had been reaped or cancelled. */
  late: number;
  /** Replies to RPCs that had been answered. */
  duplicate: number;
  /**
   * Replies from a node other than the RPC's destination, unless `mayForward`
   * allows them.
   */
  stray: number;
  /** Replies to no known RPC. */
  unknown: number;
}

/**
 * Returns the initial counters. `pending` is omitted, because it is computed on
 * demand.
 */
export function zeroCounts(): Omit<PendingRpcsStats, "pending"> {
  return {
    pending_max: 0,
    registered: 0,
    replied: 0,
    reaped: 0,
    cancelled: 0,
    late: 0,
    duplicate: 0,
    stray: 0,
    unknown: 0,
  };
}
