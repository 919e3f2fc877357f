/**
 * The causes that detectors find in a run, and their remedies. They are plain
 * data; the rules in `../rules/` put them into words.
 */
import type { CallbackMistake } from "../../checkers/facts.ts";
import type { HistoryEntry } from "../../checkers/history.ts";
import type { TracedFault, TracedMessage } from "../messages/message.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import type { Position } from "./raft/events.ts";

/** The part of a run that shows a cause. */
export interface Evidence {
  /** The time at which the cause occurred, in ms. */
  atMs: number;
  /** The id of the affected node. */
  node: string;
  /**
   * The messages that show the cause. Each kind of cause defines their order.
   */
  messages: readonly TracedMessage[];
  /** The affected client operations. */
  operations?: readonly HistoryEntry[];
  /** A node crash that contributed to the cause. */
  crash?: TracedFault | undefined;
  /** The suggested fix, if the trace supports one. */
  remedy?: Remedy | undefined;
}

/**
 * The reason why `value` is missing from `node`'s set. The first operation
 * added the value, and the messages carry it. If the checker reported a
 * different node's read, the second operation is `node`'s own read.
 * - `value-lost`: every message that carried the value to the node was lost, or
 *   was a retry that came too late.
 * - `value-forgotten`: the node received the value, but then crashed.
 * - `value-ignored`: the node received the value, but left it out of a read.
 * - `value-as-string`: the node returned a number as a string.
 * - `value-spreading`: the value was still propagating at the final read.
 * - `value-not-sent`: the value was never sent to the node.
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
  /** The time in ms at which a lost value was resent, too late for the read. */
  retriedMs?: number | undefined;
}

/**
 * A misuse of a key-value store. The first message is `node`'s request to the
 * store.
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
  /** The key's actual value at the time of the request, and its writer. */
  latest?: { value: unknown; writer: string };
}

/**
 * A cause that is not specific to a set's value or to a key-value store.
 *
 * Causes of too many messages:
 * - `circle`: a forwarding loop. Nodes pass the same message around forever, or
 *   answer errors with errors. The messages are one trip around the loop.
 * - `storm`: a node sent the same message `count` times. The messages are its
 *   first copies, each followed by its reply. `perRequest` is missing for an
 *   endless loop of retries, and in a run without client requests.
 *
 * Causes of a missing reply. The first message is the client's request:
 * - `undelivered`: the last message, the request or its reply, was lost.
 * - `waiting`: the node never answered. The second message is an RPC that the
 *   node sent afterwards, possibly for another request. A third, if present, is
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
  /** The number of messages among nodes and services per client request. */
  perRequest?: number | undefined;
}

/** The number of nodes that had something, such as an entry, among all nodes. */
export interface Tally {
  /** An upper bound. */
  count: number;
  /** The size of the cluster. */
  nodeCount: number;
}

/** `node` voted for two candidates in one term. */
export interface TwoVotes extends Evidence {
  /** The kind of cause. */
  kind: "two-votes";
  /** A leader's vote for itself is shown by its first request for votes. */
  messages: readonly [second: TracedMessage, first: TracedMessage];
  /** The term of both votes. */
  term: number;
  /** The nodes that got the votes. */
  candidates: readonly [first: string, second: string];
}

/** Two nodes sent appends in one term. */
export interface TwoLeaders extends Evidence {
  /** The kind of cause. */
  kind: "two-leaders";
  /** The first append of each leader. */
  messages: readonly [own: TracedMessage, rival: TracedMessage];
  /** The term that both have led. */
  term: number;
  /** The votes that `node` had, if they were no majority. */
  votes: Tally | undefined;
}

/**
 * `node` has lost a committed entry.
 * - `lacks-entry`: it leads a later term without that entry.
 * - `replaced-entry`: it has sent another entry in that place, as the leader of
 *   a later term, or has accepted one from the leader of an earlier term.
 */
export interface LostEntry extends Evidence {
  /** The kind of cause. */
  kind: "lacks-entry" | "replaced-entry";
  /** The first message is the one that `reason` blames, or else `proof`. */
  messages: readonly [blamed: TracedMessage, ...others: TracedMessage[]];
  /** The append or the reply of `node` that shows the loss. */
  proof: TracedMessage;
  /** Whether `proof` is a follower's reply. */
  isFollower: boolean;
  /** The term of the leader that lacks the entry. */
  term: number;
  /** The place of the lost entry. */
  entry: Position;
  /** The leader that has committed the entry, and its term. */
  committer: { node: string; term: number };
  /** The faulty step, if the messages show it. */
  reason: LossReason | undefined;
}

/** The step at which a committed entry got lost. */
export type LossReason =
  /** No majority had received the entry when it was committed. */
  | { kind: "few-copies"; copies: Tally }
  /** The committer has committed no entry of its own term after it. */
  | { kind: "old-term" }
  /** The new leader had no majority. */
  | { kind: "few-votes"; votes: Tally }
  /** A node had confirmed the entry, and is the new leader or has voted for it. */
  | {
    kind: "holder";
    /** That node's first append, or its vote. */
    step: TracedMessage;
    /** An event in between that may have removed the entry. */
    setback: "restart" | "shorter-append" | undefined;
    /** The shorter append, if it was still in flight when the node confirmed the entry. */
    lateAppend?: TracedMessage | undefined;
  };

/** `node` accepted entries that must follow an entry which it had never received. */
export interface AcceptedMismatch extends Evidence {
  /** The kind of cause. */
  kind: "accepted-mismatch";
  /** The acceptance, and the append that it answers. */
  messages: readonly [reply: TracedMessage, append: TracedMessage];
  /** The place of the missing entry. */
  previous: Position;
}

/** A broken rule of Raft. The source line of its first message is the place to look. */
export type RaftCause = TwoVotes | TwoLeaders | LostEntry | AcceptedMismatch;

/** The messages of one type that have the same `flags`. */
export interface RepeatedKind {
  example: TracedMessage;
  /** The fields that are `true` or `false`, and an error's code. */
  flags: readonly (readonly [name: string, value: unknown])[];
  /** The ids of all nodes that sent such a message. */
  senders: readonly string[];
  count: number;
}

/** The nodes' messages from `atMs` on, while no request succeeded. */
export interface StalledTraffic extends Evidence {
  kind: "kept-sending";
  /** The isolated nodes, whose messages aren't counted. Empty if the network was whole. */
  cutOff: readonly string[];
  /** The most frequent kinds of messages from `countedFromMs` on. */
  repeated: readonly RepeatedKind[];
  countedFromMs: number;
  /** The time of the last message between nodes on a whole network, in ms. */
  lastMs: number | undefined;
}

/** A reason for a finding, with the messages that show it. */
export type Cause = ValueCause | StoreCause | PlainCause;

/** A cause that a user's module can have in `gyre sim`. */
export type ModuleCause = Cause | RaftCause | StalledTraffic;

/** The reply's `in_reply_to` is wrong, or its `src` or `dest` is. */
export interface MisdirectedReply extends Evidence {
  kind: "wrong-id" | "wrong-address";
  messages: readonly [request: TracedMessage, reply: TracedMessage];
}

/**
 * The reply came after the client had timed out. The kind is "buffered" if the
 * reply appeared right after the program's stdin was closed.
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
 * request, the reply (if it was recorded), and the next input.
 */
export interface LateInput extends Evidence {
  kind: "late-input";
  messages: Readonly<NonEmpty<TracedMessage>>;
  /** The time from the request's arrival to the reply. */
  ms: number;
}

/**
 * The node leaked an RPC's callback: when a client asked for the number of
 * pending callbacks, the answer included an RPC that had already ended.
 */
export interface KeptCallback extends Evidence {
  kind: "kept-callback";
  /** The RPC, and its reply if the reply preceded the client's query. */
  messages:
    | readonly [rpc: TracedMessage]
    | readonly [rpc: TracedMessage, reply: TracedMessage];
  /** The time from the RPC to the client's query. */
  ms: number;
  /** False if the node may have kept an earlier RPC's callback instead. */
  isCertain: boolean;
}

/** The node called the callback of an RPC wrongly or not at all, or kept its timestamp. */
export interface MishandledCallback extends Evidence {
  kind: "mishandled-callback";
  messages:
    | readonly [rpc: TracedMessage]
    | readonly [rpc: TracedMessage, reply: TracedMessage];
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

/** A duplicate id appears to have been rounded to floating-point precision. */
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
  | MishandledCallback
  | MissingType
  | ReusedId
  | RoundedId
  | UnsyncedRead;

/** The relevance of a cause to a run's failure. */
export interface Assessment {
  /** Whether the cause's messages are unrelated to the failed operations. */
  isUnrelated: boolean;
  /**
   * Whether to report the cause as a mere observation, because the run doesn't
   * prove that it led to the failure.
   */
  isOnlyObservation: boolean;
}

/** A cause in a simulation, or in a test of real programs. */
export type AnyCause = (ModuleCause | ProgramCause) & Partial<Assessment>;

/**
 * A suggested fix for a cause. A fix is suggested only if the trace shows that
 * the node doesn't implement it already. `kind` names the fix, and the comment
 * on each variant describes the behaviour that calls for it. Later versions may
 * add kinds.
 */
export type Remedy =
  /** A value was lost, and no node ever sent a value twice to the same peer. */
  | { kind: "repeat" }
  /**
   * `node` gave up resending a lost value after `tries` messages of one type.
   * If `followsOtherReply` is true, the node gave up right after receiving a
   * reply to a different message.
   */
  | {
    kind: "keep-repeating";
    node: string;
    tries: number;
    followsOtherReply: boolean;
  }
  /**
   * `node` was idle for `ms`, and resent a lost value only when a client
   * request arrived.
   */
  | { kind: "repeat-on-timer"; node: string; ms: number }
  /** `node` held a value for `ms` before first forwarding it. */
  | { kind: "send-sooner"; node: string; ms: number }
  /**
   * `node` resends a message every `everyMs`, without waiting for the reply,
   * which takes `replyMs`.
   */
  | { kind: "wait-for-reply"; node: string; everyMs: number; replyMs: number }
  /** `node` resends a message too rapidly, or even after getting a reply. */
  | { kind: "repeat-less"; node: string; everyMs: number; isAnswered: boolean }
  /** Nodes forward each copy of a message that they get. */
  | { kind: "forward-once" }
  /** Two nodes answer each other's errors with errors. */
  | { kind: "ignore-replies" }
  /**
   * A client timed out because the node put off its reply while it tried, and
   * failed, to forward the value.
   */
  | { kind: "reply-first" }
  /** A read returned a number as a string. */
  | { kind: "keep-numbers" }
  /**
   * A counter node received no data from its peers, and no node sends messages
   * periodically.
   */
  | { kind: "share-counts" }
  /** A node read a key, and then overwrote a newer value with `write`. */
  | { kind: "use-cas" }
  /** A node acknowledged an addition after its `cas` had failed. */
  | { kind: "repeat-cas" }
  /** A node retries a failed `cas` without reading the key again. */
  | { kind: "read-again" }
  /**
   * A node retries a failed `cas` forever, but no outdated read explains it.
   */
  | { kind: "check-from" }
  /** A node read from seq-kv without writing a new value first. */
  | { kind: "sync" }
  /** lww-kv lost a write, or returned an old value. */
  | { kind: "use-lin-kv" }
  /**
   * A node gave up, or retried forever, when a read failed with error 20 (key
   * does not exist).
   */
  | { kind: "start-empty" }
  /**
   * A node gave up, or retried forever, when a `cas` failed with error 20 (key
   * does not exist).
   */
  | { kind: "create-key" }
  /** A node voted twice in one term of Raft, without a restart in between. */
  | { kind: "vote-once" }
  /** A node led a term although no majority can have voted for it in that term. */
  | { kind: "count-votes" }
  /** A node voted for a candidate whose log must have been behind its own. */
  | { kind: "compare-logs" }
  /** A leader committed an entry that no majority had received. */
  | { kind: "count-copies" }
  /** A leader committed an entry of an earlier term, and none of its own after it. */
  | { kind: "commit-own-term" }
  /** A follower accepted entries without having received the previous one. */
  | { kind: "check-previous" }
  /** After a restart, a node acted against its earlier vote or an entry that it had stored. */
  | { kind: "store-raft-state" }
  /** Two nodes generated the same id, and nothing suggests rounding. */
  | { kind: "own-ids" }
  /**
   * One node returned an id twice, and all large ids look like printed floats.
   */
  | { kind: "id-as-string" }
  /** A node used one `msg_id` for different requests to the same receiver. */
  | { kind: "new-msg-id" }
  /** A reply's `in_reply_to` is missing or wrong. */
  | { kind: "copy-msg-id" }
  /**
   * A node crashed on a peer's reply of this `type`. The reply had no
   * `in_reply_to`, although all of the node's requests had a `msg_id`.
   */
  | { kind: "add-in-reply-to"; type: string }
  /**
   * A node crashed on a peer's reply of this `type`, and none of the node's
   * requests had a `msg_id`.
   */
  | { kind: "handle-reply"; type: string }
  /** A reply's `src` or `dest` is wrong. */
  | { kind: "swap-addresses" }
  /** The check of the callback exercise has found this mistake. */
  | { kind: "mend-reaper"; mistake: CallbackMistake }
  /**
   * A node missed this RPC's entry in a table, after its deadline or its second
   * reply.
   */
  | { kind: "skip-removed"; msgId: number }
  /** A node crashed on a message without a type. */
  | { kind: "add-type" }
  /** A reply appeared only when the program's stdin was closed. */
  | { kind: "answer-at-once" }
  /** A node printed a message without a line break. */
  | { kind: "end-line" }
  /**
   * Two lines arrived together, and the node acted on the second only when a
   * third came.
   */
  | { kind: "read-unbuffered" };
