/** The history of a run: the operations of its clients, and their results. */
import type { SendBody } from "../../core/node/node.ts";
import type { Facts } from "./facts.ts";

/** An operation of a workload. */
export interface Operation {
  /** The kind of operation, such as "read". Jepsen calls this `f`, for "function". */
  f: string;
  /** The object that the operation acts on, such as the key of a register. */
  key?: unknown;
  /** The operation's argument, such as the value to write. */
  value?: unknown;
}

/**
 * The outcome of an operation, in Jepsen's terms: "ok" if it took effect, "fail" if
 * it definitely did not, and "info" if the outcome is unknown.
 */
export type OperationStatus = "ok" | "fail" | "info";

/** An operation that a client requested. */
export interface HistoryEntry extends Operation {
  /** The operation's number. Final operations come last. */
  index: number;
  /**
   * The logical process, such as "c1.0", whose operations never overlap. An
   * operation with status "info" may still be running, so its client continues
   * as a new process, "c1.1".
   */
  process: string;
  /** The node that got the request. */
  node: string;
  /** The body of the request, without `msg_id`. */
  request?: SendBody;
  /** The time of the request, in ms of simulated time. */
  invokedAt: number;
  /** The time of the reply in ms, or `Infinity` if the outcome is unknown. */
  completedAt: number;
  /** Whether the operation took effect. */
  status: OperationStatus;
  /** The result that the workload took from the reply, if the status is "ok". */
  result?: unknown;
  /** A description of the error reply or timeout. */
  error?: string;
  /**
   * Set if the client timed out. "empty-handler" means that the node's handler
   * had returned nothing.
   */
  unanswered?: "timeout" | "empty-handler";
  /** Whether a reply came after the client had timed out. */
  isAnsweredLate?: boolean;
  /** The code of the error reply. Absent after a timeout. */
  code?: number;
  /** The other fields of the error reply, such as the leader to ask instead. */
  details?: Readonly<Record<string, unknown>>;
  /**
   * Whether this is a final operation, sent after the load and the faults have
   * ended and the nodes have had time to recover.
   */
  final: boolean;
  /**
   * Whether this is a probe: a request that is repeated after the faults, to see
   * whether the node recovers. Retries of a refused final request are probes, too.
   * A follow-up inherits `probe` and `final` from the operation that it follows.
   */
  probe?: boolean;
  /**
   * Set if this is a follow-up: the `index` of the operation that triggered it, as a
   * poll triggers a commit.
   */
  follows?: number;
  /**
   * The node's incarnation, which grows with each restart. Absent if the node
   * restarted between request and reply.
   */
  incarnation?: number | undefined;
}

/** A result of a checker. */
export interface Finding extends Facts {
  /** The check's name. Your own checks may have any name. */
  check: string;
  /**
   * The verdict. "unknown" means that the checker reached a limit, or that there
   * was nothing to check.
   */
  outcome: "pass" | "fail" | "unknown";
  /** A human-readable description. Its wording may change between versions. */
  text: string;
  /** The number of omitted problems, if this finding is an "and N more" summary. */
  unlisted?: number;
}

/** An observation of a check that may point to a mistake, but proves none. */
export interface Hint {
  /** The check's name. */
  check: string;
  /** A human-readable description. Its wording may change between versions. */
  text: string;
}

/**
 * Counts requests the way Maelstrom counts operations: final requests are included,
 * and follow-up requests are not.
 */
export function countRequests(history: readonly HistoryEntry[]): number {
  return history.filter(({ follows }) => follows === undefined).length;
}

/**
 * Returns the `type` of an operation's request, or the kind of the operation if
 * the entry has no `request`.
 */
export function requestTypeOf({ request, f }: HistoryEntry): string {
  return request?.type ?? f;
}
