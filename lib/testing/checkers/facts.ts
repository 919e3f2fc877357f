/** The machine-readable description of a problem that a checker has found. */

/**
 * The kind of a problem. Different checks may find the same kind.
 *
 * Found by checking the history of client operations:
 * - `malformed-result`: a result has the wrong type, or a key that was not requested.
 * - `wrong-value`: a result differs from the only correct one.
 * - `wrong-sum`: a counter is wrong. `values` holds the result, followed by the
 *   minimum and maximum possible sums.
 * - `missing-values`: a result lacks `values`, which clients had added.
 * - `kept-callback`: a node still counts RPC callbacks that it should have removed.
 *   `keys` holds the `msg_id`s of the suspect RPCs, at least one of which leaked.
 * - `mishandled-callback`: a node did not call a callback exactly once, at the right time and
 *   with the right argument, or it kept its timestamp. `keys` holds the `msg_id` of its RPC.
 * - `unsent-value`: a result has a value that no client had stored.
 * - `duplicate`: a value, id or offset occurs twice.
 * - `stale-read`: a node returned something older than it had confirmed or returned before.
 * - `disagreement`: two results contradict each other.
 * - `wrong-order`: offsets or elements are out of order.
 * - `dirty-read`: a transaction read a value that was aborted or intermediate.
 * - `lost-update`: transactions overwrote the same value after reading it.
 * - `cycle`: `operations` depend on each other in a cycle.
 * - `not-linearizable`: no order explains the operations on a key.
 * - `unavailable`: requests failed although they were required to succeed.
 * - `none-succeeded`: no request of a `type` succeeded.
 * - `no-final-read`: no read at the end of the run succeeded.
 * - `unchecked`: the check had no data to examine, or reached a limit.
 *
 * Found while the nodes run:
 * - `no-progress`: a healthy node did not answer the requests sent after the faults.
 *   That node is first in `nodes`; any others were unreachable during `period`.
 * - `no-recovery`: after forced elections, the cluster took no write and returned it
 *   during `period`, although the network was whole, apart from the nodes in `cutOff`.
 * - `data-race`: a program's race detector reported a data race.
 * - `no-set-up`: a node did not answer `init`, or the workload's first request.
 * - `unsupported`: a node has no handler for a `type` of request.
 * - `malformed-reply`: a reply has the wrong type or fields. `keys` has the missing fields.
 * - `repeated-reply`, `overdue-reply`: a client got a second reply, or one after its timeout.
 * - `unknown-receiver`: a node sent a message to the id in `values`, which doesn't exist.
 * - `misread-output`: a program printed a line that Maelstrom reads only in part, or misreads.
 * - `invalid-output`: a program printed a line that Maelstrom rejects.
 */
export type FindingKind =
  | "malformed-result"
  | "wrong-value"
  | "wrong-sum"
  | "missing-values"
  | "kept-callback"
  | "mishandled-callback"
  | "unsent-value"
  | "duplicate"
  | "stale-read"
  | "disagreement"
  | "wrong-order"
  | "dirty-read"
  | "lost-update"
  | "cycle"
  | "not-linearizable"
  | "unavailable"
  | "none-succeeded"
  | "no-final-read"
  | "unchecked"
  | "no-progress"
  | "no-recovery"
  | "data-race"
  | "no-set-up"
  | "unsupported"
  | "malformed-reply"
  | "repeated-reply"
  | "overdue-reply"
  | "unknown-receiver"
  | "misread-output"
  | "invalid-output";

/**
 * The way in which a few operations prove a history wrong. The first of a
 * problem's `operations` has the wrong reply. Later versions may add more kinds.
 * - `lost-value`: it found no value, although the second had written or read one.
 * - `stale-value`: it found a value that is older than the second operation's.
 * - `revived-value`: it found a value that the second had replaced. The third is the
 *   write of that value, which had taken effect when the fourth found the value.
 *   If the second found it, there is no such fourth.
 * - `refused-cas`: it is a `cas` that was refused, although the key still had the
 *   expected value from the second operation.
 * - `refused-write`: it found a value that only refused writes had, such as the second.
 * - `unwritten-value`: it found a value that no client had written to its key.
 * - `double-cas`: it and the second are both a `cas` that replaced the same write.
 * - `impossible-error`: its error doesn't apply to its type of request.
 * - `lost-append`: its list lacks an element that the second had appended or read.
 */
export type ProofKind =
  | "lost-value"
  | "stale-value"
  | "revived-value"
  | "refused-cas"
  | "refused-write"
  | "unwritten-value"
  | "double-cas"
  | "impossible-error"
  | "lost-append";

/** A mistake in a solution of the callback exercise. Later versions may add more. */
export type CallbackMistake =
  // The RPCs show these.
  | "unsent"
  | "no-msg-id"
  // The counts of pending callbacks show these.
  | "unregistered"
  | "omits-own"
  | "overcounts"
  | "extra-reply"
  | "expires-early"
  | "keeps-answered"
  | "keeps-some"
  | "never-reaps"
  | "stops-reaping"
  | "reaps-late"
  // Only the events inside a node show these.
  | "uncalled-on-timeout"
  | "uncalled-on-reply"
  | "uncalled-on-late-reply"
  | "called-twice"
  | "called-early"
  | "called-late"
  | "scan-fails"
  | "wrong-argument"
  | "keeps-timestamps"
  | "wrong-number";

/** A line of a node's source. */
export interface SourceLine {
  /** The absolute path of the file. */
  file: string;
  /** The number of the line, from 1. */
  line: number;
  /** The name of the function. */
  name: string;
}

/**
 * The kind of a problem, and the nodes, operations and data involved. Custom
 * checkers may omit any field.
 */
export interface Facts {
  /** The kind of the problem. */
  kind?: FindingKind;
  /**
   * The ids of the nodes involved, starting with the node where the problem
   * appeared.
   */
  nodes?: readonly string[];
  /**
   * The `index` of each operation involved. The faulty operation comes first,
   * followed by the operations that it contradicts.
   */
  operations?: readonly number[];
  /** The keys of registers, lists or logs. */
  keys?: readonly unknown[];
  /** The wrong, missing or contradictory values. */
  values?: readonly unknown[];
  /** The `type` of the request. */
  type?: string;
  /** The interval during which the problem lasted, in ms. */
  period?: { fromMs: number; untilMs: number };
  /** The nodes that a partition isolated during `period`, if the check depends on that. */
  cutOff?: readonly string[];
  /**
   * A human-readable description of a reply's defect that omits the node and
   * operation.
   */
  detail?: string;
  /** Set if `operations` prove the problem, whatever the other operations did. */
  proof?: ProofKind;
  /** The likely mistake, in the callback exercise. */
  mistake?: CallbackMistake;
  /** The lines to read, such as those that called a callback, or failed to. */
  places?: readonly SourceLine[];
}
