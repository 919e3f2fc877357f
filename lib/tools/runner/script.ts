/**
 * The requests and faults of a test as plain data, so that a shrinker can cut
 * them.
 */
import type { Fault } from "../../testing/trace/fault.ts";

/** The kinds of faults that a script may have. */
export const SCRIPT_FAULTS = [
  "partition",
  "loss",
  "duplication",
  "reordering",
  "slow",
  "pause",
  "crash",
  "drift",
  "wall-clock",
] as const satisfies readonly Fault["kind"][];

/** A kind of fault that a script may have. */
export type ScriptFaultKind = typeof SCRIPT_FAULTS[number];

/** A request of a script. */
export interface ScriptedRequest {
  /** The time at which it is due, in ms. It waits while its client is busy. */
  atMs: number;
  /** The client's number, from 0. Clients are assigned to the nodes in turn. */
  client: number;
  /**
   * The seed of its operation. The workload generates the operation when it is
   * sent, so values stay unique and offsets valid, whichever other requests
   * were cut.
   */
  seed: number;
}

/**
 * Replaces the rate and the nemesis of a test. Times count from the end of the
 * set-up.
 */
export interface Script {
  /** The requests, ordered by time. */
  requests: readonly ScriptedRequest[];
  /** The faults, ordered by start. Partitions don't overlap. */
  faults: readonly Fault[];
}
