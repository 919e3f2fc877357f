/**
 * The parts of a workload that only built-in workloads need: to behave like
 * Maelstrom, to test the callback exercise, and to describe their results.
 */
import type { CallbackEvent } from "../checkers/callback_events.ts";
import type { ConsistencyModel } from "../checkers/consistency.ts";
import type { Finding, HistoryEntry, Operation } from "../checkers/history.ts";
import { finalReads } from "../checkers/reads.ts";
import type { Message } from "../../core/rpc/message.ts";
import type { Scheduler } from "../util/scheduler.ts";

/**
 * Options that change which operations are generated, and how they are checked.
 */
export interface WorkloadOptions {
  nodeIds: readonly string[];
  /** The number of clients. */
  concurrency: number;
  /** The seed of all random choices. */
  seed: number;
  /** The consistency models that transactions must satisfy. */
  consistencyModels: readonly ConsistencyModel[];
  /** The number of keys that transactions and logs use at a time. */
  keyCount: number;
  /** The largest number of operations in a transaction. */
  maxTxnLength: number;
  /**
   * The number of writes after which a key is retired and replaced by a new
   * key.
   */
  maxWritesPerKey: number;
  /**
   * Whether the test is too short to rely on rare operations, such as assigning
   * logs to a kafka client.
   */
  isShort?: boolean;
  /** Whether many replies to a node's RPCs come while their callbacks expire. */
  aimsAtReaper?: boolean;
  /**
   * Whether this is an election run. It writes most keys once, so a lost write
   * shows only as a missing key, which must therefore fail the check.
   */
  forcesElections?: boolean;
  /**
   * Returns how long Gyre may have delayed a node by pausing its threads, in
   * ms. Deadline checks add this time as a tolerance.
   */
  pauseToleranceMs?: () => number;
  /** Returns what the nodes have done with their callbacks, as far as Gyre can see. */
  callbackEvents?: (() => readonly CallbackEvent[]) | undefined;
}

/** The operations of an election run. `ElectionOptions` describes them for users. */
export interface KeyOperations {
  write(key: number): Operation;
  read(key: number): Operation;
  overwrite?(key: number, value: number): Operation;
  cas?(key: number, from: number, to: number): Operation;
}

/** A sample case: fixed input for a fresh process, and the expected output. */
export interface Sample {
  name: string;
  /** The lines that are piped into the process. */
  input: readonly string[];
  /**
   * The lines that the process must print. Extra output is allowed only if the
   * expected lines leave a request unanswered.
   */
  expected: readonly string[];
  timeoutMs: number;
}

/** The default timeout of a sample. */
export const SAMPLE_TIMEOUT_MS = 5000;

/** An extra cluster node that is simulated by the test. */
export interface SimulatedPeer {
  id: string;
  /** Handles a message from a node under test. */
  receive(
    message: Message,
    time: Scheduler,
    send: (reply: Message) => void,
  ): void;
  /** Called when a search has paused a thread of a node. */
  replyDuringPause?(): void;
}

/**
 * The reason why a valid history proves little.
 * - `no-write`: no acknowledged request changed anything.
 * - `no-read`: no request returned a value that another request wrote.
 * - `one-id`: only one id was generated, so uniqueness was not tested.
 * - `no-rules`: the consistency model forbids nothing.
 */
export type MissingEvidence = "no-write" | "no-read" | "one-id" | "no-rules";

/** Descriptions of the things that a pass has not checked, by importance. */
export interface Unchecked {
  /** These matter more than the general limits of a command. */
  major: readonly string[];
  /** These matter less. */
  minor: readonly string[];
}

/** A wait in ms, or a request to a node. `create` gets the index of its operation. */
export type EvidenceStep =
  | number
  | { node: string; create(index: number): Operation };

/**
 * The members of a `Workload` that are not public. The simulator ignores them.
 *
 * @ignore
 */
export interface BuiltInMembers {
  /**
   * Whether a test ends as in Maelstrom. It then has no probes, all clients send
   * the final operations at once, and a pass needs none of those to succeed.
   */
  endsLikeMaelstrom?: boolean;
  /**
   * Replaces `keepsClients`. Returns whether a client is reused after an
   * unsuccessful operation. If not, a new client sends the next request, and
   * messages to the old client are undeliverable.
   */
  isClientReusedAfter?(entry: HistoryEntry): boolean;
  /**
   * Whether a random idle client sends the next request. By default, clients
   * take turns.
   */
  picksClientsAtRandom?: boolean;
  /**
   * Whether later operations could still clear a failure found in a partial
   * history. A provisional failure must not stop the test early.
   */
  isProvisional?(finding: Finding, history: readonly HistoryEntry[]): boolean;
  /** Whether `check` proves nothing about a test that has not reached its end. */
  needsWholeHistory?: boolean;
  /**
   * The cost of `check` per operation, where the kafka and transaction checkers
   * cost 1. A cheaper check runs more often during a test.
   *
   * @default {1}
   */
  checkCost?: number;
  /**
   * Says what a valid history shows, such as "all 7 ids are different".
   *
   * @param checks The names of the checks that the run had evidence for.
   * @param hints The failures of `checkForHints`, which the summary must
   *   not contradict.
   */
  summary?(
    history: readonly HistoryEntry[],
    checks?: ReadonlySet<string>,
    hints?: readonly Finding[],
  ): string;
  /**
   * Returns the reason why a valid history proves little, if there is one. It
   * replaces the summary.
   */
  missingEvidence?(
    history: readonly HistoryEntry[],
  ): MissingEvidence | undefined;
  /** Whether a correct node replies without waiting for anything, such as a peer or a store. */
  repliesAtOnce?: boolean;
  /** Returns the requirements that a pass has not verified, if it had these checks. */
  listUnchecked?(checks: ReadonlySet<string>): Unchecked;
  /** Whether a test measures how long values take to reach all nodes. */
  hasStableLatencies?: boolean;
  /** The request types that may fail every time without failing the test. */
  optionalRequestTypes?: readonly string[];
  /**
   * Returns a client's next final operation, or `undefined` if the client is
   * done. The client pauses briefly before sending it.
   */
  nextFinal?(client: string): Operation | undefined;
  /**
   * Yields the steps that follow the final requests, for as long as a check lacks
   * evidence. The history grows between the steps.
   */
  seekEvidence?(history: readonly HistoryEntry[]): Iterable<EvidenceStep>;
  /**
   * Copies an operation so that it can be sent again. Values that must be
   * unique are replaced, because a node may ignore a value that it already has.
   */
  withNewValues?(operation: Operation, newValue: () => number): Operation;
  /** A fixed wait before the final requests, in ms. */
  recoveryMs?: number;
  /** Sample cases that run before the test. */
  samples?: readonly Sample[];
  /** A node that the test adds to the cluster. */
  peer?: SimulatedPeer;
}

/**
 * Whether Maelstrom's client concludes that an unsuccessful operation had no
 * effect.
 *
 * @param readOnlyKind A kind of operation that never changes state, so that any
 * error or timeout counts as a definite failure.
 */
export function hadNoEffect(
  { f, status, code, unanswered }: HistoryEntry,
  readOnlyKind?: string,
): boolean {
  if (status === "fail") return true;
  const hasErrorOrTimeout = code !== undefined || unanswered !== undefined;
  return f === readOnlyKind && hasErrorOrTimeout;
}

/**
 * Counts the successful non-final operations, optionally only operations of the
 * given `kind`.
 */
export function countAcknowledged(
  history: readonly HistoryEntry[],
  kind?: string,
): number {
  return history.filter((entry) => {
    const matchesKind = kind === undefined || entry.f === kind;
    return matchesKind && entry.status === "ok" && !entry.final;
  }).length;
}

/**
 * Names the nodes whose final request succeeded, such as "all 5 nodes". A
 * report starts with the nodes that failed, so the rest are "the other 3
 * nodes". The only node of a cluster is always "the node".
 */
export function describeFinalReaders(
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): string {
  if (nodeIds.length === 1) return "the node";
  const { size: readerCount } = new Set(
    finalReads(history).map(({ node }) => node),
  );
  if (readerCount === nodeIds.length) return `all ${readerCount} nodes`;
  return readerCount === 1
    ? "the other node"
    : `the other ${readerCount} nodes`;
}
