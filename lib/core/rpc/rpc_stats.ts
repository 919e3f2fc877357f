/** The figures that a node reports about its RPCs. */

/** The result of one reap. Reaps without expired callbacks are not reported. */
export interface ReapReport {
  /** Number of expired callbacks. */
  count: number;
  /** Age of the oldest of them in ms, when it was reaped. */
  oldestAgeMs: number;
  /** Number of callbacks still pending. */
  remaining: number;
}

/** The outcome of a reply: `replied` if it settled its RPC, otherwise the reason why it did not. */
export type ReplyOutcome =
  | "replied"
  | "late"
  | "duplicate"
  | "stray"
  | "unknown";

/** Counters of RPCs and replies since the start. */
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
  /** Replies from a different node than the RPC was sent to, unless it has the option `mayForward`. */
  stray: number;
  /** Replies to no known RPC. */
  unknown: number;
}

/** The counters of a new node. The table's size takes the place of `pending`. */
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
