/** A workload as `gyre test` runs it, and helpers for the files that define one. */
import type { ConsistencyModel } from "../checkers/consistency.ts";
import type { Finding, HistoryEntry, Operation } from "../checkers/history.ts";
import { finalReads } from "../checkers/reads.ts";
import type { Message } from "../../core/rpc/message.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import type { Workload } from "./workload.ts";

/** Options that change which operations are generated, and how they are checked. */
export interface WorkloadOptions {
  nodeIds: readonly string[];
  /** The number of clients. */
  concurrency: number;
  /** The seed of all random choices. */
  seed: number;
  /** The consistency models that transactions must keep to. */
  consistencyModels: readonly ConsistencyModel[];
  /** The number of keys that transactions and logs use at a time. */
  keyCount: number;
  /** The largest number of operations in a transaction. */
  maxTxnLength: number;
  /** The largest number of writes to a key. Then a new key replaces it. */
  maxWritesPerKey: number;
  /**
   * Whether the test is too short to rely on rare operations, such as the one
   * that assigns logs to a kafka client.
   */
  isShort?: boolean;
  /**
   * Returns the time by which Gyre's own pauses may have delayed a step of a
   * node, in ms. A check of deadlines allows for that.
   */
  delayMs?: () => number;
}

/** A fixed conversation with a new process, like the sample cases of an exercise. */
export interface Sample {
  name: string;
  /** The lines that are piped into the process. */
  input: readonly string[];
  /** The lines that it must print. It may print more only if these leave a request unanswered. */
  expected: readonly string[];
  timeoutMs: number;
}

/** The default timeout of a sample. */
export const SAMPLE_TIMEOUT_MS = 5000;

/** A further node of the cluster that the test itself plays. */
export interface PlayedPeer {
  id: string;
  /** Handles a message from a node under test. */
  receive(
    message: Message,
    time: Scheduler,
    send: (reply: Message) => void,
  ): void;
}

/** The requests with which `gyre leaks` looks for memory that a node never frees. */
export interface LeakLoad {
  /** Returns an operation that gives a node something new to tell its peers. */
  first(index: number): Operation;
  /**
   * Whether repeating an operation from `first` changes nothing, so that it may
   * be sent to all nodes.
   */
  isIdempotent?: boolean;
  /**
   * Operations that don't make a correct node's state grow. The node gets them
   * in turn, for the rest of the run.
   */
  repeated: readonly Operation[];
  /** The time after which the workload requires the callback of a lost RPC to be gone, in ms. */
  goneMs?: number;
}

/**
 * The reason why a valid history proves little.
 * - `no-write`: no acknowledged request changed anything.
 * - `no-read`: no request returned what another one had written.
 * - `one-id`: there are no two ids to compare.
 * - `no-rules`: the consistency model forbids nothing.
 */
export type MissingEvidence = "no-write" | "no-read" | "one-id" | "no-rules";

/** A workload of one test. It may have state. */
export interface TestWorkload extends Workload {
  /**
   * Whether a client stays after an operation that did not succeed. Otherwise a new
   * one sends the next request, and a message to the old one can't be delivered.
   */
  keepsClient(entry: HistoryEntry): boolean;
  /** Whether a random idle client sends the next request. By default, clients take turns. */
  picksClientsAtRandom?: boolean;
  /**
   * Whether a failure in an unfinished history could still go away, so that the
   * test must not stop early for it.
   */
  isProvisional?(finding: Finding, history: readonly HistoryEntry[]): boolean;
  /** Whether `check` can prove nothing before the final requests. */
  checksOnlyFinalReads?: boolean;
  /**
   * The time that `check` takes for an operation, relative to that for logs and
   * transactions. A cheaper check runs more often during a test.
   *
   * @default {1}
   */
  checkCost?: number;
  /** Checks more than Maelstrom does. Called after `check`, with the same history. */
  checkMore?(history: readonly HistoryEntry[]): Finding[];
  /** Says what a valid history shows, such as "all 7 ids are different". */
  summary(history: readonly HistoryEntry[]): string;
  /**
   * Returns the reason why a valid history proves little, if there is one. It
   * replaces the summary.
   */
  missingEvidence?(
    history: readonly HistoryEntry[],
  ): MissingEvidence | undefined;
  /** The duties of a node that no command checks. */
  unchecked?: readonly string[];
  /** Whether a test measures how long values take to reach all nodes. */
  hasStableLatencies?: boolean;
  /** The types of requests that need not ever succeed. */
  optional?: readonly string[];
  /** Returns a further final operation of a client, which it sends after a short pause. */
  nextFinal?(client: string): Operation | undefined;
  /**
   * Copies an operation so that it can be sent again. Values that must be unique are
   * replaced, because a node may ignore a value that it already has.
   */
  withNewValues?(operation: Operation, newValue: () => number): Operation;
  /** A fixed wait before the final requests, in ms. */
  recoveryMs?: number;
  /** Conversations that are checked before the test. */
  samples?: readonly Sample[];
  /** A node that the test adds to the cluster. */
  peer?: PlayedPeer;
  /** Absent if every request may make a correct node's state grow. */
  leakLoad?: LeakLoad;
}

/**
 * Whether Maelstrom's client concludes that an unsuccessful operation had no effect.
 *
 * @param readOnlyKind A kind of operation that has no effect, whatever its error or timeout.
 */
export function hadNoEffect(
  { f, status, code, unanswered }: HistoryEntry,
  readOnlyKind?: string,
): boolean {
  if (status === "fail") return true;
  return f === readOnlyKind && (code !== undefined || unanswered !== undefined);
}

/** Counts the operations that succeeded before the final ones, of one kind or of all. */
export function countAcknowledged(
  history: readonly HistoryEntry[],
  kind?: string,
): number {
  return history.filter(({ f, status, final }) =>
    status === "ok" && !final && (kind === undefined || f === kind)
  ).length;
}

/**
 * Names the nodes whose final request succeeded, such as "all 5 nodes". If some
 * failed, a report lists those first, so the rest are "the other 3 nodes".
 */
export function describeFinalReaders(
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): string {
  if (nodeIds.length === 1) return "the node";
  const { size } = new Set(finalReads(history).map(({ node }) => node));
  if (size === nodeIds.length) return `all ${size} nodes`;
  return size === 1 ? "the other node" : `the other ${size} nodes`;
}
