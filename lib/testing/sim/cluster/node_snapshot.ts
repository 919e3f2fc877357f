/** The state of one node at a moment: plain data that can be cloned. */
import type { NodeStats } from "../../../core/node/node.ts";

/** A pending RPC. Times are in ms on the node's monotonic clock. */
export interface PendingCallback {
  /** The RPC's `msg_id`. */
  id: number;
  /** The receiver. */
  dest: string;
  /** The time at which the RPC was sent. */
  registeredAtMs: number;
  /** The time at which the RPC times out. */
  deadlineMs: number;
  /**
   * The remaining fraction of the timeout: 1 when the RPC is sent, and 0 at the
   * deadline.
   */
  left: number;
}

/** An RPC that has ended. */
export interface EndedCallback {
  /** The RPC's `msg_id`. */
  id: number;
  /** The receiver. */
  dest: string;
  /** The result: a reply, a timeout ("reaped") or a cancellation. */
  how: "replied" | "reaped" | "cancelled";
  /** The simulated time at which the RPC ended, in ms. */
  atMs: number;
}

/** The state of a node. */
export interface NodeSnapshot {
  /** The node's id. */
  id: string;
  /**
   * The state of the node's process. A "slow" process takes time for each
   * message or callback.
   */
  state: "up" | "slow" | "paused" | "down";
  /**
   * Whether the node has answered its set-up requests, such as `init`, since
   * its process started.
   */
  ready: boolean;
  /** The number of times the node's process has started. */
  incarnation: number;
  /**
   * The nodes, clients and services that a partition keeps from reaching this
   * node.
   */
  unheard: string[];
  /** The time on the node's monotonic clock, in ms. */
  clockMs: number;
  /** The speed of the monotonic clock, where 1 is normal speed. */
  clockRate: number;
  /** The offset of the node's wall clock, in ms. */
  wallOffsetMs: number;
  /** The number of messages that have arrived and are still unread. */
  unread: number;
  /** The node's counters. Absent while the node is down. */
  stats?: NodeStats;
  /** The pending RPCs, oldest first. */
  pending: PendingCallback[];
  /**
   * The time at which the node next looks for expired RPCs, in ms on its clock.
   * Absent if no timer is set.
   */
  reapsAtMs?: number;
  /** The most recently ended RPCs, at most {@linkcode ENDED_KEPT}. */
  ended: EndedCallback[];
  /** The user's data from {@linkcode SimulatedProcess.show}. */
  shown?: unknown;
  /** The error message if computing or cloning `shown` failed. */
  shownError?: string;
}

/** The maximum length of {@linkcode NodeSnapshot.ended}. */
export const ENDED_KEPT = 32;
