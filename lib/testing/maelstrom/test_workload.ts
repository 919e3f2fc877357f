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
  /** Whether the test has too few requests to wait for Maelstrom's rare ones, such as kafka's assignments. */
  isShort?: boolean;
  /** Returns the time by which Gyre's own pauses may have delayed a step of a node, in ms. A check of deadlines allows for that. */
  delayMs?: () => number;
}

/** The lines that are piped into a new process, and those that it must print. Further messages may follow only if those leave a request unanswered. */
export interface Sample {
  name: string;
  input: readonly string[];
  expected: readonly string[];
  timeoutMs: number;
}

/** The timeout of the exercise's samples, and of those that state none. */
export const SAMPLE_TIMEOUT_MS = 5000;

/** A further node of the cluster that the test itself plays. */
export interface PlayedPeer {
  id: string;
  receive(
    message: Message,
    time: Scheduler,
    send: (reply: Message) => void,
  ): void;
}

/** The requests of `gyre leaks`. */
export interface LeakLoad {
  /** Returns an operation that gives a node something new to tell its peers. */
  first(index: number): Operation;
  /** Whether such an operation may be sent to all nodes, as it adds nothing to one that knows it. */
  isIdempotent?: boolean;
  /** Operations that add nothing to remember. The node gets them in turn, for the rest of the run. */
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
  /** Whether later replies or requests could remove a failure that `check` has found in the start of a history. */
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
  /** Returns the reason why a valid history proves little, if there is one. It replaces the summary. */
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
  finalAgain?(client: string): Operation | undefined;
  /**
   * Returns an operation that can be sent again: it has the same keys, but new values
   * where clients never repeat one. A node need not answer a value that it already has.
   */
  withNewValues?(operation: Operation, newValue: () => number): Operation;
  /** A fixed wait before the final requests, in ms. */
  recoveryMs?: number;
  /** Conversations that are checked before the test. */
  samples?: readonly Sample[];
  peer?: PlayedPeer;
  /** Missing if every request may add something to remember. */
  leakLoad?: LeakLoad;
}

/**
 * Whether Maelstrom's client concludes that an operation had no effect, and so stays.
 *
 * @param harmless The kind of operation for which that holds after any error or timeout.
 */
export function hadNoEffect(
  { f, status, code, unanswered }: HistoryEntry,
  harmless?: string,
): boolean {
  return status === "fail" ||
    f === harmless && (code !== undefined || unanswered !== undefined);
}

/** Counts the operations that succeeded before the final ones, of one kind or of all. */
export function acknowledged(
  history: readonly HistoryEntry[],
  kind?: string,
): number {
  return history.filter(({ f, status, final }) =>
    status === "ok" && !final && f === (kind ?? f)
  ).length;
}

/** Names the nodes whose final request succeeded, such as "all 5 nodes". The verdict mentions any others first. */
export function finalReaders(
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): string {
  if (nodeIds.length === 1) return "the node";
  const { size } = new Set(finalReads(history).map(({ node }) => node));
  if (size === nodeIds.length) return `all ${size} nodes`;
  return size === 1 ? "the other node" : `the other ${size} nodes`;
}
