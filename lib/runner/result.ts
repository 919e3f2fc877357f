/** The result of a test. */
import type { Finding, HistoryEntry } from "../checkers/history.ts";
import type { CausedFault } from "./nemesis.ts";
import type { Fault, SentMessage } from "./network.ts";

/** The result of a test. */
export interface TestResult {
  /** "failed" if the test could not go on, such as after a crash. */
  outcome: "valid" | "invalid" | "unknown" | "failed";
  /** Why the test could not go on. */
  failure: string | undefined;
  /** What the workload's checks found. */
  findings: readonly Finding[];
  /** What stricter checks found, which Maelstrom doesn't make. */
  hints: readonly Finding[];
  /** What nodes did that Maelstrom doesn't accept. */
  faults: readonly Fault[];
  /** The faults that the nemesis caused. */
  causedFaults: readonly CausedFault[];
  /** By node: an error in its log, or else the last warning. */
  warnings: Readonly<Record<string, string>>;
  /** By node: what it has printed without a line break at the end. */
  unfinished: Readonly<Record<string, string>>;
  /** All operations. */
  history: readonly HistoryEntry[];
  /** The messages that were sent after the set-up; the first ones, if there are very many. */
  messages: readonly SentMessage[];
  /** The number of all messages after the set-up. */
  messageCount: number;
  /** The number of messages between nodes, and with services, until the last requests. */
  messagesBetweenNodes: number;
  /** The number of such messages per second when there were no requests. */
  idleTraffic: number;
  /** How long clients sent requests, in ms. */
  loadMs: number;
}
