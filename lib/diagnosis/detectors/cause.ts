/** The explainer's results. They are plain data: `lib/report/` puts them into words. */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { TracedFault, TracedMessage } from "../messages/message.ts";
import type { Remedy } from "./remedy.ts";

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
 * The fate of a `value` that `node` lacks. The only operation added it, and the
 * messages contain it.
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
 *
 * Causes of a missing reply. The first message is the client's request:
 * - `undelivered`: the last message, the request or its reply, was lost.
 * - `waiting`: the node sent the second message, and then never answered. A third one is its reply.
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
  perRequest?: number;
}

/** A reason for a finding, with the messages that show it. */
export type Cause = ValueCause | StoreCause | PlainCause;
