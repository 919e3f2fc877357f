/** The explainer's results. They are plain data: their rules put them into words. */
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
 * The fate of a `value` that `node` lacks. The first operation added it, and the
 * messages contain it. A second one is that node's read, if the finding has another's.
 * - `value-lost`: all messages to the node were lost, or came too late after a loss.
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
  /** The time at which a lost value was sent again, too late for the read, in ms. */
  retriedMs?: number | undefined;
}

/**
 * A wrong use of a key-value store. The first message is `node`'s request to it.
 * - `overwrite`: it replaced the `latest` value, although the node had only `seen` another one, or none.
 *   The second message stored that value. A third one is the reply that the node had read.
 * - `stale-read`: the node has `seen` an older value than the `latest`.
 * - `ignored-conflict`: this `cas` failed, and the node acknowledged the operation.
 * - `null-stored`: it stored `null` or nothing as a sum.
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
 * - `circle`: each message repeats the one before it, as soon as that has arrived. Or errors answer errors.
 * - `storm`: the nodes sent `perRequest` messages per request, and the first one `count` times. Replies follow their requests.
 *   An endless loop of retries has no `perRequest`, and neither has a run without requests.
 *
 * Causes of a missing reply. The first message is the client's request:
 * - `undelivered`: the last message, the request or its reply, was lost.
 * - `waiting`: the node never answered. It sent the second message, possibly for another request. A third one is its reply.
 * - `silent`: the node sent nothing after the request.
 *
 * Facts, if the trace shows no more:
 * - `no-messages`: the node returned the sum of its own additions.
 * - `conflict`: the first operation contradicts the others on a register.
 * - `same-id`: both operations got the same id. Each message is the reply that it first appeared in.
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
  /** The number of such messages. */
  count?: number;
  /** The number of messages between nodes, and with services, per request. */
  perRequest?: number | undefined;
}

/** A reason for a finding, with the messages that show it. */
export type Cause = ValueCause | StoreCause | PlainCause;

/**
 * A mistake of a program. In the first six, the messages are a request and its reply.
 * - `wrong-id`: the reply's `in_reply_to` is not the request's `msg_id`.
 * - `wrong-address`: the reply's `src` or `dest` is wrong.
 * - `buffered`: the reply came only when the program's input was closed.
 * - `slow`: the reply came after the time limit.
 * - `no-line-break`: instead of a reply, the program printed `text` without a line break.
 * - `late-input`: the reply came only when the next input arrived, which is the third message.
 * - `kept-callback`: a count included the callback of this RPC after `ms`. Its reply follows if it came before.
 * - `no-type`: the node crashed at this message, which has no `type`.
 * - `reused-id`: two different requests have the same `msg_id`.
 * - `rounded-id`: a duplicate id has the digits of a printed float.
 * - `unsynced-read`: a correct final read relied on another node's key in seq-kv.
 */
export type ProgramCause =
  & Evidence
  & (
    | {
      kind:
        | "wrong-id"
        | "wrong-address"
        | "no-type"
        | "reused-id"
        | "rounded-id"
        | "unsynced-read";
    }
    | { kind: "buffered" | "slow" | "late-input"; ms: number }
    | { kind: "no-line-break"; text: string }
    /** Unless it `isCertain`, a callback that was due earlier may have stayed instead. */
    | { kind: "kept-callback"; ms: number; isCertain: boolean }
  );

/** A cause in a run of either engine. It `isUnrelated` if its messages don't concern the failed operations. */
export type AnyCause = (Cause | ProgramCause) & {
  isUnrelated?: boolean;
  /** Whether this run lacks the proof that it is the cause. */
  isFact?: boolean;
};

/**
 * A change that removes a cause. A cause has one only if the trace shows that the
 * node doesn't behave that way yet. Each kind states its condition. Later versions
 * may add kinds.
 */
export type Remedy =
  /** A value was lost, and no node ever sent a value twice to the same peer. */
  | { kind: "repeat" }
  /** `node` stopped repeating a lost value, possibly just after the reply to another message. Its `tries` had one type. */
  | {
    kind: "keep-repeating";
    node: string;
    tries: number;
    followsOtherReply: boolean;
  }
  /** `node` was idle for `ms`, and repeated a lost value just when a client's request came. */
  | { kind: "repeat-on-timer"; node: string; ms: number }
  /** `node` kept a value for `ms` before it first passed it on. */
  | { kind: "send-sooner"; node: string; ms: number }
  /** `node` repeats a message at an interval that is shorter than its reply takes. */
  | { kind: "wait-for-reply"; node: string; everyMs: number; replyMs: number }
  /** `node` repeats a message at a short interval, or although it is answered. */
  | { kind: "repeat-less"; node: string; everyMs: number; isAnswered: boolean }
  /** Nodes forward each copy of a message that they get. */
  | { kind: "forward-once" }
  /** Two nodes answer each other's errors with errors. */
  | { kind: "ignore-replies" }
  /** A node passed a value on, in vain, before its overdue reply to the client. */
  | { kind: "reply-first" }
  /** A read returned a number as a string. */
  | { kind: "keep-numbers" }
  /** No peer's data reached a counter's node, and no node sends messages periodically. */
  | { kind: "share-counts" }
  /** A node read a key, and then replaced another value with `write`. */
  | { kind: "use-cas" }
  /** A node acknowledged an addition after its `cas` had failed. */
  | { kind: "repeat-cas" }
  /** A node repeats a failed `cas` with the value of an old read. */
  | { kind: "read-again" }
  /** A node repeats a failed `cas` without end, and not because of an old read. */
  | { kind: "check-from" }
  /** A node read from seq-kv without writing a new value first. */
  | { kind: "sync" }
  /** lww-kv lost a write, or returned an old value. */
  | { kind: "use-lin-kv" }
  /** A node gave up, or retried without end, when a store answered a read with error 20. */
  | { kind: "start-empty" }
  /** A node gave up, or retried without end, when a store answered a `cas` with error 20. */
  | { kind: "create-key" }
  /** Two nodes made the same id, and nothing suggests rounding. */
  | { kind: "own-ids" }
  /** One node returned an id twice, and all large ids look like printed floats. */
  | { kind: "id-as-string" }
  /** A node gave different requests to one receiver the same `msg_id`. */
  | { kind: "new-msg-id" }
  /** A reply's `in_reply_to` is missing or wrong. */
  | { kind: "copy-msg-id" }
  /** A node crashed at a peer's reply of this `type` that has no `in_reply_to`, and all its requests had a `msg_id`. */
  | { kind: "add-in-reply-to"; type: string }
  /** A node crashed at a peer's reply of this `type`, and none of its requests had a `msg_id`. */
  | { kind: "handle-reply"; type: string }
  /** A reply's `src` or `dest` is wrong. */
  | { kind: "swap-addresses" }
  /** A node crashed at a message without a type. */
  | { kind: "add-type" }
  /** A reply came only at the end of the input. */
  | { kind: "answer-at-once" }
  /** A node printed a message without a line break. */
  | { kind: "end-line" }
  /** Two lines arrived together, and the node acted on the second only when a third came. */
  | { kind: "read-unbuffered" };
