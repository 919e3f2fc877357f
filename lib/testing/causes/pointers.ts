/**
 * Types that link a diagnosis to the recorded run: the messages to highlight,
 * the node to debug, and the filter that selects the relevant events.
 */

/**
 * The role that a message plays in a failure.
 * - `lost`: it carried the missing value, and was lost.
 * - `carrier`: it carried the missing value, and arrived.
 * - `copy`: it took the write that a wrong reply contradicts to another node.
 * - `receipt`: it acknowledged the missing value, or another input of the node.
 * - `reply`: it answered a failed operation, or an operation that contradicts
 *   it.
 * - `write`, `read`: it went to a service during such an operation. A `write`
 *   may also have stored the value that the operation read.
 * - `call`: it went to a peer during such an operation, or it was the last
 *   message of a node that never forwarded a value.
 * - `input`: a peer sent it to the node before the wrong reply.
 * - `missed`: a peer sent it to the node that replied wrongly, but it was lost.
 * - `access`: it is the request to a service that the cause names.
 * - `breach`: it is the step that led to a broken rule of Raft.
 * - `repeated`: nodes kept sending such messages, while their cluster served no request.
 * - `last`: the node sent it while handling a request that it never answered.
 * - `kept`: it is an RPC whose callback the node never removed.
 * - `slow`: it was the slowest hop of the value that spread most slowly.
 * - `rejected`: Maelstrom doesn't accept it.
 * - `evidence`: it shows the cause, but the source line that sent it doesn't
 *   matter.
 * - `context`: it helps to understand the other marked messages.
 */
export type Role =
  | "lost"
  | "carrier"
  | "copy"
  | "receipt"
  | "reply"
  | "write"
  | "read"
  | "call"
  | "input"
  | "missed"
  | "access"
  | "breach"
  | "repeated"
  | "last"
  | "kept"
  | "slow"
  | "rejected"
  | "evidence"
  | "context";

/** A short caption that says why a message is wrong or relevant. */
export interface Label {
  kind:
    | "lost"
    | "delayed"
    | "no-reply"
    | "lacks-value"
    | "gets-value"
    | "operation"
    | "node-call"
    | "similar"
    | "same-again"
    | "same-id"
    | "kept-callback"
    | "mishandled-callback"
    | "overwrite"
    | "ignored-conflict"
    | "stale-read"
    | "breaks-raft"
    | "kept-sending"
    | "refused-call"
    | "arrived-again"
    | "stored-in-vain"
    | "lock"
    | "sent-late"
    | "exceeds-sum";
  text: string;
}

/** A message that is highlighted as evidence of a failure. */
export interface Mark {
  /** The message's number in `messages.jsonl`. */
  m: number;
  role: Role;
  labels: readonly Label[];
  /** The `index` of the message's operation, if that is certain. */
  operation?: number | undefined;
  /**
   * The message numbers of other messages of the same type that were collapsed
   * into this mark.
   */
  alike?: readonly number[] | undefined;
}

/** A mark as it is stored in `results.json` and `messages.jsonl`. */
export interface StoredMark extends Omit<Mark, "labels" | "alike"> {
  /** The joined texts of the mark's labels. */
  label?: string | undefined;
  /** The number of other messages that were collapsed into this mark. */
  more?: number | undefined;
}

/** The behaviour that a replay looks for to tell whether a node fails again. */
export type ReplayCheck =
  /** The node crashes with this error, or prints this invalid line. */
  | { kind: "crash" | "misprint"; text: string }
  /** The node sends the marked messages and replies again. */
  | { kind: "messages" }
  /** The node doesn't answer a marked request. */
  | { kind: "silence" }
  /**
   * The node makes no more attempts to send `value` to `dest` than in the
   * stored run.
   */
  | { kind: "withheld"; value: unknown; dest: string };

/** The node and the moment at which to start debugging. */
export interface Blame {
  node: string;
  /** The time of the mistake. */
  atMs: number;
  /** The indices of the operations that show the failure, on any node. */
  operations: readonly number[];
  /** The messages that show the cause, as numbered in `messages.jsonl`. */
  messages: readonly number[];
  /**
   * The behaviour to look for in a replay. It is undefined if replaying one
   * node can't reproduce the failure, for example if a reply was merely late.
   */
  symptom?: ReplayCheck | undefined;
  /**
   * Whether the failure depends on thread scheduling, which a replay doesn't
   * control.
   */
  isRace?: boolean;
}

/**
 * The filters of `gyre show`. An event must meet all conditions that are given.
 */
export interface Conditions {
  /**
   * The ids of nodes, clients or services. An event must involve at least one
   * of them.
   */
  ends?: readonly string[] | undefined;
  /** The `index` of each operation to show. */
  operations?: readonly number[] | undefined;
  /** The types of the messages to show. */
  types?: readonly string[] | undefined;
  /** A value that a message must carry, as the user would type it. */
  value?: string | undefined;
  /** A key that a message must concern, as the user would type it. */
  key?: string | undefined;
  /** The start of the period to show. */
  fromMs?: number | undefined;
  /** The end of the period to show. */
  toMs?: number | undefined;
}
