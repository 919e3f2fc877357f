/** The result of `Node.stats`. */
import type { PendingRpcsStats } from "../rpc/rpc_stats.ts";

/** Counters of a node. */
export interface NodeStats extends PendingRpcsStats {
  /** Input lines that were not valid messages. */
  invalid_lines: number;
  /** The time since the node was created, in ms. */
  uptime_ms: number;
  /** Messages received. */
  received: number;
  /** Messages sent. */
  sent: number;
  /** Replies that were dropped because their clients had timed out. */
  dropped_replies: number;
  /** Async handlers that are running. */
  running: number;
  /**
   * Errors thrown by handlers, callbacks and loggers, and unhandled promise
   * rejections.
   */
  failures: number;
}
