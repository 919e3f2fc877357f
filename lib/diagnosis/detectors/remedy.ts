/** Changes to a node that a run's messages justify. `lib/report/` puts them into words. */

/**
 * A change that removes a cause. A cause has one only if the trace shows that the
 * node doesn't behave that way yet. Each kind states its condition. Later versions
 * may add kinds.
 */
export type Remedy =
  /** A value was lost, and no node ever sent a value twice to the same peer. */
  | { kind: "repeat" }
  /** `node` stopped repeating a lost value, possibly just after the reply to another message. */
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
  /** No peer's data reached a counter's node, and no node sends data periodically. */
  | { kind: "share-counts" }
  /** A node read a key, and then replaced another value with `write`. */
  | { kind: "use-cas" }
  /** A node acknowledged an addition after its `cas` had failed. */
  | { kind: "repeat-cas" }
  /** A node repeats a failed `cas` with the value of an old read. */
  | { kind: "read-again" }
  /** A node read from seq-kv without writing a new value first. */
  | { kind: "sync" }
  /** lww-kv lost a write, or returned an old value. */
  | { kind: "use-lin-kv" }
  /** A node gave up when a store answered a read with error 20. */
  | { kind: "start-empty" }
  /** A node gave up when a store answered a `cas` with error 20. */
  | { kind: "create-key" }
  /** Two nodes made the same id, and nothing suggests rounding. */
  | { kind: "own-ids" }
  /** One node returned an id twice, and all large ids look like printed floats. */
  | { kind: "id-as-string" }
  /** A node gave different requests to one receiver the same `msg_id`. */
  | { kind: "new-msg-id" }
  /** A reply's `in_reply_to` is missing or wrong. */
  | { kind: "copy-msg-id" }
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
