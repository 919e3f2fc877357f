/**
 * The causes that detectors find in a run, and their remedies. They are plain
 * data; the rules in `../causes/` put them into words.
 */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { TracedFault, TracedMessage } from "../messages/message.ts";

/** The part of a run that shows a cause. */
export interface Evidence {
  /** The time at which it happened, in ms. */
  atMs: number;
  /** The node that it concerns. */
  node: string;
  /** The messages that show it. Each kind of cause defines their order. */
  messages: readonly TracedMessage[];
  /** The operations that it affected. */
  operations?: readonly HistoryEntry[];
  /** A crash that played a part. */
  crash?: TracedFault | undefined;
  /** A change that helps, if the trace shows one. */
  remedy?: Remedy | undefined;
}

/**
 * The reason why `node`'s set lacks a `value`. The first operation added the
 * value, and the messages carry it. If the finding is about another node's
 * read, the second operation is `node`'s own read.
 * - `value-lost`: all messages to the node were lost, or came too late after a
 *   loss.
 * - `value-forgotten`: the last message arrived, and the node crashed later.
 * - `value-ignored`: the last message arrived before the node's read.
 * - `value-as-string`: the node returned a number as a string.
 * - `value-spreading`: it was still reaching new nodes at the end.
 * - `value-not-sent`: it reached only other nodes, or none.
 */
export interface ValueCause extends Evidence {
  /** The kind of cause. */
  kind:
    | "value-lost"
    | "value-forgotten"
    | "value-ignored"
    | "value-as-string"
    | "value-spreading"
    | "value-not-sent";
  /** The missing value. */
  value: unknown;
  /**
   * The time at which a lost value was sent again, too late for the read, in
   * ms.
   */
  retriedMs?: number | undefined;
}

/**
 * A wrong use of a key-value store. The first message is `node`'s request to
 * it.
 * - `overwrite`: the request replaced the `latest` value, although the node had
 *   `seen` only another value, or none. The second message is the request that
 *   had stored the replaced value. A third, if present, is the reply to the
 *   node's read.
 * - `stale-read`: the node has `seen` an older value than the `latest`.
 * - `ignored-conflict`: the request is a `cas` that failed, but the node
 *   acknowledged the client's operation.
 * - `null-stored`: the request stored `null`, or no value, as a counter's sum.
 */
export interface StoreCause extends Evidence {
  /** The kind of cause. */
  kind:
    | "overwrite"
    | "stale-read"
    | "ignored-conflict"
    | "null-stored";
  /** The value that the node had read; `undefined` if it had read none. */
  seen?: unknown;
  /** The key's value at that time, and the node that had stored it. */
  latest?: { value: unknown; writer: string };
}

/**
 * A cause that its messages and operations describe.
 *
 * Causes of too many messages:
 * - `circle`: nodes pass the same message around without end, or answer errors
 *   with errors. The messages are one round.
 * - `storm`: a node sent the same message `count` times. The messages are its
 *   first copies, each followed by its reply. `perRequest` is missing for an
 *   endless loop of retries, and in a run without clients' requests.
 *
 * Causes of a missing reply. The first message is the client's request:
 * - `undelivered`: the last message, the request or its reply, was lost.
 * - `waiting`: the node never answered. The second message is an RPC that the
 *   node sent meanwhile, possibly for another request. A third, if present, is
 *   the reply to that RPC.
 * - `silent`: the node sent nothing after the request.
 *
 * Observations that don't prove a cause:
 * - `no-messages`: the node returned the sum of its own additions.
 * - `conflict`: the first operation contradicts the others on a register.
 * - `same-id`: both operations got the same id. The messages are the replies in
 *   which each copy of the id first appeared.
 * - `operations`: the operations of a finding.
 */
export interface PlainCause extends Evidence {
  /** The kind of cause. */
  kind:
    | "no-messages"
    | "circle"
    | "storm"
    | "undelivered"
    | "waiting"
    | "silent"
    | "conflict"
    | "same-id"
    | "operations";
  /** In a storm, the number of copies of the repeated message. */
  count?: number;
  /** The number of messages between nodes, and with services, per request. */
  perRequest?: number | undefined;
}

/** A reason for a finding, with the messages that show it. */
export type Cause = ValueCause | StoreCause | PlainCause;

/** The reply's `in_reply_to` is wrong, or its `src` or `dest` is. */
export interface MisdirectedReply extends Evidence {
  kind: "wrong-id" | "wrong-address";
  messages: readonly [request: TracedMessage, reply: TracedMessage];
}

/**
 * The reply came after the client had timed out. It was "buffered" if it came
 * just when the program's input was closed.
 */
export interface LateReply extends Evidence {
  kind: "buffered" | "slow";
  messages: readonly [request: TracedMessage, reply: TracedMessage];
  /** The time from the request to the reply. */
  ms: number;
}

/** Instead of a reply, the program printed `text` without a line break. */
export interface UnfinishedLine extends Evidence {
  kind: "no-line-break";
  messages: readonly [request: TracedMessage];
  text: string;
}

/**
 * The node replied only when its next input arrived. The messages are the
 * request, the reply if the run has stored it, and that input.
 */
export interface LateInput extends Evidence {
  kind: "late-input";
  /** The time from the request's arrival to the reply. */
  ms: number;
}

/**
 * The node still counted the callback of an RPC when it should have removed it.
 */
export interface KeptCallback extends Evidence {
  kind: "kept-callback";
  /** The reply is included if it was sent before the count. */
  messages: readonly [rpc: TracedMessage, ...reply: TracedMessage[]];
  /** The time from the RPC to the count. */
  ms: number;
  /** False if the node may have kept an earlier RPC's callback instead. */
  isCertain: boolean;
}

/** The node crashed on a message that has no `type`. */
export interface MissingType extends Evidence {
  kind: "no-type";
  messages: readonly [untyped: TracedMessage];
}

/** Two different requests have the same `msg_id`. */
export interface ReusedId extends Evidence {
  kind: "reused-id";
  messages: readonly [earlier: TracedMessage, later: TracedMessage];
}

/** An id that should have been unique has the digits of a printed float. */
export interface RoundedId extends Evidence {
  kind: "rounded-id";
}

/** A final read was correct, but seq-kv could have returned an old value. */
export interface UnsyncedRead extends Evidence {
  kind: "unsynced-read";
  messages: readonly [read: TracedMessage, reply: TracedMessage];
}

/**
 * A cause that Gyre looks for only in tests of real programs, not in
 * simulations.
 */
export type ProgramCause =
  | MisdirectedReply
  | LateReply
  | UnfinishedLine
  | LateInput
  | KeptCallback
  | MissingType
  | ReusedId
  | RoundedId
  | UnsyncedRead;

/** A cause in a simulation, or in a test of real programs. */
export type AnyCause = (Cause | ProgramCause) & {
  /** Whether its messages have nothing to do with the failed operations. */
  isUnrelated?: boolean;
  /**
   * Whether it is only an observation: the run doesn't prove that it caused the
   * failure.
   */
  isFact?: boolean;
};

/**
 * A change that removes a cause. A cause has one only if the trace shows that
 * the node doesn't behave that way yet. Each kind states its condition. Later
 * versions may add kinds.
 */
export type Remedy =
  /** A value was lost, and no node ever sent a value twice to the same peer. */
  | { kind: "repeat" }
  /**
   * `node` stopped repeating a lost value after `tries` messages of one type.
   * If `followsOtherReply` is true, it stopped just after a reply to another
   * message.
   */
  | {
    kind: "keep-repeating";
    node: string;
    tries: number;
    followsOtherReply: boolean;
  }
  /**
   * `node` was idle for `ms`, and repeated a lost value just when a client's
   * request came.
   */
  | { kind: "repeat-on-timer"; node: string; ms: number }
  /** `node` kept a value for `ms` before it first passed it on. */
  | { kind: "send-sooner"; node: string; ms: number }
  /**
   * `node` repeats a message at an interval that is shorter than its reply
   * takes.
   */
  | { kind: "wait-for-reply"; node: string; everyMs: number; replyMs: number }
  /**
   * `node` repeats a message at a short interval, or although it is answered.
   */
  | { kind: "repeat-less"; node: string; everyMs: number; isAnswered: boolean }
  /** Nodes forward each copy of a message that they get. */
  | { kind: "forward-once" }
  /** Two nodes answer each other's errors with errors. */
  | { kind: "ignore-replies" }
  /**
   * A node tried in vain to pass a value on before it replied, so its client
   * timed out.
   */
  | { kind: "reply-first" }
  /** A read returned a number as a string. */
  | { kind: "keep-numbers" }
  /**
   * No peer's data reached a counter's node, and no node sends messages
   * periodically.
   */
  | { kind: "share-counts" }
  /** A node read a key, and then replaced another value with `write`. */
  | { kind: "use-cas" }
  /** A node acknowledged an addition after its `cas` had failed. */
  | { kind: "repeat-cas" }
  /** A node repeats a failed `cas` with the value of an old read. */
  | { kind: "read-again" }
  /**
   * A node repeats a failed `cas` without end, and not because of an old read.
   */
  | { kind: "check-from" }
  /** A node read from seq-kv without writing a new value first. */
  | { kind: "sync" }
  /** lww-kv lost a write, or returned an old value. */
  | { kind: "use-lin-kv" }
  /**
   * A node gave up, or retried without end, when a store answered a read with
   * error 20.
   */
  | { kind: "start-empty" }
  /**
   * A node gave up, or retried without end, when a store answered a `cas` with
   * error 20.
   */
  | { kind: "create-key" }
  /** Two nodes made the same id, and nothing suggests rounding. */
  | { kind: "own-ids" }
  /**
   * One node returned an id twice, and all large ids look like printed floats.
   */
  | { kind: "id-as-string" }
  /** A node gave different requests to one receiver the same `msg_id`. */
  | { kind: "new-msg-id" }
  /** A reply's `in_reply_to` is missing or wrong. */
  | { kind: "copy-msg-id" }
  /**
   * A node crashed at a peer's reply of this `type` that has no `in_reply_to`,
   * and all its requests had a `msg_id`.
   */
  | { kind: "add-in-reply-to"; type: string }
  /**
   * A node crashed at a peer's reply of this `type`, and none of its requests
   * had a `msg_id`.
   */
  | { kind: "handle-reply"; type: string }
  /** A reply's `src` or `dest` is wrong. */
  | { kind: "swap-addresses" }
  /** A node crashed at a message without a type. */
  | { kind: "add-type" }
  /** A reply came only at the end of the input. */
  | { kind: "answer-at-once" }
  /** A node printed a message without a line break. */
  | { kind: "end-line" }
  /**
   * Two lines arrived together, and the node acted on the second only when a
   * third came.
   */
  | { kind: "read-unbuffered" };
