/** The parts of a diagnosis that point into its run. */

/**
 * The part of a message in a failure.
 * - `lost`: it had the missing value, and was lost.
 * - `carrier`: it had the missing value, and arrived.
 * - `receipt`: it answered a message with the missing value, or another input.
 * - `reply`: it answered a failed operation, or one that this contradicts.
 * - `write`, `read`: it went to a service during such an operation, or stored the value that this read.
 * - `call`: it went to a peer during such an operation, or was the last one of a node that kept a value to itself.
 * - `input`: a peer sent it to the node before the wrong reply.
 * - `missed`: a peer sent it to that node, but it was lost.
 * - `access`: it is the request to a service that the cause names.
 * - `last`: the node sent it while a request waited in vain for its reply.
 * - `kept`: it is an RPC whose callback stayed.
 * - `slow`: it was the longest step of the value that spread most slowly.
 * - `rejected`: Maelstrom doesn't accept it.
 * - `evidence`: it shows the cause, but the line that sent it doesn't matter.
 * - `context`: it only helps to follow the others.
 */
export type Role =
  | "lost"
  | "carrier"
  | "receipt"
  | "reply"
  | "write"
  | "read"
  | "call"
  | "input"
  | "missed"
  | "access"
  | "last"
  | "kept"
  | "slow"
  | "rejected"
  | "evidence"
  | "context";

/** A few words on what is wrong with a message, or on why it matters. */
export interface Label {
  kind:
    | "lost"
    | "no-reply"
    | "lacks-value"
    | "gets-value"
    | "operation"
    | "node-call"
    | "similar"
    | "same-again"
    | "same-id"
    | "kept-callback"
    | "overwrite"
    | "ignored-conflict"
    | "stale-read"
    | "exceeds-sum";
  text: string;
}

/** A message that helps to show a failure. */
export interface Mark {
  /** The message's number in `messages.jsonl`. */
  m: number;
  role: Role;
  labels: readonly Label[];
  /** The operation to which it belongs, if that is certain. */
  operation?: number | undefined;
  /** The numbers of the other messages of its type that it stands for. */
  alike?: readonly number[] | undefined;
}

/** A mark in `results.json` and `messages.jsonl`. Its `label` joins the texts of its labels. */
export interface StoredMark extends Omit<Mark, "labels" | "alike"> {
  label?: string | undefined;
  /** The number of messages that are like it. */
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
  /** The operations that show the failure, at any node. */
  operations: readonly number[];
  /** The messages of the cause, by their numbers in `messages.jsonl`. */
  messages: readonly number[];
  /**
   * Undefined if replaying one node can't reproduce the failure, for example if
   * a reply was merely late.
   */
  symptom?: ReplayCheck | undefined;
  /**
   * Whether the failure depends on thread scheduling, which a replay doesn't
   * control.
   */
  isRace?: boolean;
}

/** The filters of `gyre show`. An event must meet all conditions that are given. */
export interface Conditions {
  /** The ids of nodes, clients or services. An event must involve at least one of them. */
  ends?: readonly string[] | undefined;
  operations?: readonly number[] | undefined;
  types?: readonly string[] | undefined;
  value?: string | undefined;
  key?: string | undefined;
  fromMs?: number | undefined;
  toMs?: number | undefined;
}
