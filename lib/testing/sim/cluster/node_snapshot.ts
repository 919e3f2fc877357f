/** The state of one node at a moment: plain data that can be cloned. */
import type { NodeStats } from "../../../core/node/node.ts";

/** A pending RPC. Times are in ms on the node's clock. */
export interface PendingCallback {
  /** The RPC's `msg_id`. */
  id: number;
  /** The receiver. */
  dest: string;
  /** The time at which the RPC was sent. */
  registeredAtMs: number;
  /** The deadline. */
  deadlineMs: number;
  /** The remaining part of its timeout: from 1 when it is sent to 0 at the deadline. */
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
  /** The simulated time, in ms. */
  atMs: number;
}

/** The state of a node. */
export interface NodeSnapshot {
  /** The node's id. */
  id: string;
  /** The state of its process. A "slow" one takes time for each message or callback. */
  state: "up" | "slow" | "paused" | "down";
  /** Whether it has answered its first requests, such as `init`, since its process started. */
  ready?: boolean;
  /** The number of times its process has started. */
  incarnation: number;
  /** The nodes, clients and services whose messages don't reach it. */
  unheard: string[];
  /** Its monotonic clock, in ms. */
  clockMs: number;
  /** The speed of that clock: 1 is correct. */
  clockRate: number;
  /** The offset of its wall clock, in ms. */
  wallOffsetMs: number;
  /** The number of messages that have arrived and are still unread. */
  unread: number;
  /** Its counters. Absent while it is down. */
  stats?: NodeStats;
  /** Its pending RPCs, oldest first. */
  pending: PendingCallback[];
  /**
   * The time at which it next looks for expired RPCs, in ms on its clock.
   * Absent if no timer is set.
   */
  reapsAtMs?: number;
  /** The last RPCs that ended, at most {@linkcode ENDED_KEPT}. */
  ended: EndedCallback[];
  /** The data of {@linkcode SimulatedProcess.show}. */
  shown?: unknown;
  /** The error if that data could not be read. */
  shownError?: string;
}

/** The maximum length of {@linkcode NodeSnapshot.ended}. */
export const ENDED_KEPT = 32;
