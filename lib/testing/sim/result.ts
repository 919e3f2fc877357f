/** The result of a simulation. */
import type { Facts } from "../checkers/facts.ts";
import type { Finding, Hint, HistoryEntry } from "../checkers/history.ts";
import type { SimulationMetrics } from "../checkers/metrics.ts";
import type { SometimesCounts } from "../checkers/sometimes.ts";
import type { Leadership } from "../elections/leader_watch.ts";
import type { Fault } from "../trace/fault.ts";

/**
 * The outcome of a simulation. It is "undecided" if no check failed, but at
 * least one was inconclusive, or if a bug in Gyre has ended the run.
 */
export type Outcome = "pass" | "fail" | "undecided";

/** A failed check. */
export interface Violation extends Facts {
  /**
   * The name of the check: one of {@linkcode INVARIANTS}, a check of the workload
   * or your own, "set-up", "progress", "unfinished", "unhandled",
   * "answered-once", "late-reply", "reply-type", "malformed-reply", "addressed",
   * "fresh-ids", "receive", "replicas-agree", "snapshots" or "limit".
   */
  check: string;
  /** A description of the problem. */
  text: string;
  /** The number of the trace event at which the problem was found. */
  event: number;
  /** The simulated time at which the problem was found, in ms. */
  atMs: number;
  /** The node on which the problem occurred, if it concerns a single node. */
  node?: string;
  /**
   * Set if Gyre's library has broken one of its {@linkcode INVARIANTS}. Your node is
   * not at fault, so the run's outcome is "undecided".
   */
  isGyreBug?: true;
}

/** Counts of messages, RPCs and operations. */
export interface SimulationCounts {
  /** Messages sent. */
  messages: number;
  /** Messages lost: at random, in a partition, or because the receiver was down. */
  lost: number;
  /** Messages delivered twice. */
  duplicated: number;
  /** Messages corrupted in transit. */
  garbled: number;
  /** RPCs sent by nodes. */
  rpcs: number;
  /** RPCs that got a reply. */
  replied: number;
  /** RPCs that timed out. */
  reaped: number;
  /** RPCs that were cancelled. */
  cancelled: number;
  /**
   * Replies that arrived after their RPC had ended, as counted by the nodes
   * that are up at the end.
   */
  late: number;
  /** Operations that succeeded. */
  ok: number;
  /** Operations that definitely had no effect. */
  failed: number;
  /** Operations that may or may not have had an effect. */
  unknown: number;
}

/** The course of an election run. */
export interface ElectionResult {
  /** The leaders that were recognized. */
  leadership: Leadership;
  /**
   * The partitions, restarts and periods of held messages, with their actual times. The
   * `until` is `Infinity` if a violation ended the run first.
   */
  chosenFaults: Fault[];
  /** The reads at the end of the run, which look for lost writes. */
  finalReads: HistoryEntry[];
  /** The number of indexes from which `onlyFaults` can select. */
  faultCount: number;
  /** The number of indexes from which `onlyOperations` can select. */
  operationCount: number;
}

/** The result of a simulation. */
export interface SimulationResult {
  /** The outcome: "pass" only if every check was decided and passed. */
  outcome: Outcome;
  /** The violations and undecided checks, as text. Empty for a pass. */
  reasons: string[];
  /** The seed that reproduces this run. */
  seed: number;
  /**
   * The hash of the trace. The same seed and options give the same hash on
   * every machine.
   */
  hash: string;
  /** The number of lines in the trace. */
  events: number;
  /** The failed checks. A simulation ends at its first violation. */
  violations: Violation[];
  /**
   * The findings of the history checkers, which don't run if the simulation ended
   * early, and of the checks of replicas.
   */
  findings: Finding[];
  /**
   * The observations that may point to a mistake, but prove none, such as replicas
   * that save different states. They don't affect the outcome.
   */
  hints: Hint[];
  /** The clients' operations and their results. */
  history: HistoryEntry[];
  /** The planned faults. */
  faults: Fault[];
  /** The leaders and the further faults. Present only with the option `elections`. */
  elections?: ElectionResult;
  /** Counts of messages, RPCs and operations. */
  counts: SimulationCounts;
  /** Counts of rare events, which measure test coverage: see {@linkcode SOMETIMES}. */
  sometimes: SometimesCounts;
  /** Messages per operation, and latencies. */
  metrics: SimulationMetrics;
  /** The simulated time at the end of the run, in ms. */
  simulatedMs: number;
}
