/**
 * The data of one animation frame. The simulation runs in a web worker, which
 * sends such frames to the page. All times are simulated, in ms.
 */
import type { ReplicaSnapshot } from "../lib/testing/sim/scenarios/replica_snapshot.ts";
import type { Linked } from "./linked.ts";

/** A message in flight. */
export interface Flying {
  /** The message's number in the trace. */
  m: number;
  src: string;
  dest: string;
  type: string;
  sentMs: number;
  arrivesMs: number;
  /**
   * The last time the message was delayed, and the fraction of its way that it
   * had covered by then, from 0 to 1.
   */
  delayed?: { atMs: number; part: number } | undefined;
  isReply: boolean;
  /**
   * Whether the message will be lost, unless its link is restored before it
   * arrives.
   */
  isCut?: boolean;
  /**
   * Set for an error reply: "refused" if the request definitely had no effect,
   * and "failed" if it may have had one.
   */
  error: "failed" | "refused" | undefined;
  /** The sender's term, if the message has one. */
  term: number | undefined;
}

/** A message that was lost. */
export interface Lost extends Pick<Flying, "m" | "src" | "dest"> {
  atMs: number;
  /**
   * The fraction of its way that the message had covered, from 0 to 1. This is
   * an estimate; earlier frames may have a more exact position.
   */
  part: number;
  /** Whether the user dropped the message. */
  isDropped?: boolean;
}

/** An RPC whose callback is waiting for the reply. */
export interface Waiting {
  /** The `msg_id` of the request. */
  id: number;
  dest: string;
  sinceMs: number;
  untilMs: number;
}

/** A timer that a node shows, such as its election timeout. */
export interface Timer {
  sinceMs: number;
  untilMs: number;
  /** Whether the timer is the timeout of a request. */
  isRequest?: boolean;
}

/** The way in which an RPC ended. "reaped" means that it timed out. */
export type RpcOutcome = "replied" | "reaped" | "cancelled";

/** A callback that ended recently. */
export interface Ended {
  node: string;
  id: number;
  how: RpcOutcome;
  atMs: number;
}

/** The state of a node. A restarted Raft replica is "joining" until it has heard from a leader. */
export type NodeState =
  | "starting"
  | "joining"
  | "up"
  | "slow"
  | "paused"
  | "down";

/** The names of the counters that the page shows. */
export const COUNTERS = [
  "pending",
  "replied",
  "reaped",
  "cancelled",
  "late",
  "duplicate",
  "stray",
  "unknown",
] as const;

/** The counters of a node. */
export type NodeCounts = Record<typeof COUNTERS[number], number>;

/** The state of a node, as the page shows it. */
export interface NodeView {
  id: string;
  state: NodeState;
  /** The speed of the node's monotonic clock; 1 is the correct speed. */
  rate: number;
  /** The offset of the node's wall clock, in ms. */
  wallAheadMs: number;
  /**
   * The pending callbacks, ordered by deadline. If there are more than
   * {@linkcode MAX_RINGS}, only that many are listed, from the first to the last.
   */
  waiting: readonly Waiting[];
  /** The number of pending callbacks. */
  pending: number;
  /**
   * The time at which the node next checks for timed-out RPCs, if that is
   * scheduled.
   */
  reaperMs: number | undefined;
  counts: NodeCounts;
  /** The role, such as "leader", that the node's code passes to `show`. */
  role: string | undefined;
  /** The term that the node's code passes to `show`. */
  term: number | undefined;
  /**
   * The timers that the node's code passes to `show`. They are drawn instead of
   * the pending callbacks.
   */
  timers: readonly Timer[] | undefined;
  /** The text that the node's code passes to `show`. */
  shown: string | undefined;
  /** Whether the node's code reports through `show` that something is wrong. */
  alert: boolean;
  /** Further state, if the node is one of Gyre's Raft replicas. */
  replica?:
    | Pick<
      ReplicaSnapshot,
      "votedFor" | "lastIndex" | "commitIndex" | "followers"
    >
    | undefined;
  /**
   * The number of messages that have arrived, but that the node hasn't read
   * yet.
   */
  unread?: number;
}

/** A client that waits for a reply. */
export interface WaitingClient {
  id: string;
  /** The node that the client has asked. */
  node: string;
  sinceMs: number;
  /** Whether the node was restarted since, and has lost the request. */
  isLost: boolean;
}

/** The maximum number of callbacks to show as rings. More rings would merge. */
export const MAX_RINGS = 12;

/** One direction of a cut link. */
export interface Cut {
  src: string;
  dest: string;
}

/** The leader of a term of Raft. */
export interface Elected {
  node: string;
  term: number;
  /** The time of the node's first message as the leader. */
  atMs: number;
}

/** A violation of one of the run's checks, as the page describes it. */
export interface Broken {
  check: string;
  /** A sentence for people who don't know the check. */
  said: string;
  /** A shorter form of `said`, for a place that also shows the details. */
  title: string;
  /** The explanation; empty if there is no more to say. */
  details: readonly Linked[];
  /** The index of the trace event at which the check failed. */
  event: number;
  atMs: number;
  /**
   * An earlier time at which the picture shows the cause, if no single message
   * does.
   */
  seenMs?: number | undefined;
  /** The nodes that the violation concerns. */
  nodes: readonly string[];
}

/** The nodes that keep requests which get no replies. */
export interface Leaking {
  nodes: readonly string[];
  /** Whether the run has proved a leak. Otherwise, the replies may yet come. */
  isCertain: boolean;
  /** A sentence about them, without its full stop. */
  said: string;
}

/** The result of a check so far. */
export interface Verdict {
  /** The name of the check. */
  name: string;
  /**
   * Whether the check is about the workload, rather than about Gyre's library.
   */
  isOwn: boolean;
  /** "unknown" means that the check could not be decided yet. */
  outcome: "holds" | "broken" | "unknown";
  text: string;
  /** A sentence for people who don't know the check. */
  said: string;
}

/** A message that a report blames for the failure of its run. */
export interface Blamed
  extends Pick<Flying, "m" | "src" | "dest" | "type" | "sentMs"> {
  /** The report's words for the message, such as "lacks the value 1". */
  label: string;
  /** A time at which the picture shows the message. */
  seenMs: number;
}

/** The facts that only the player of recordings needs. */
export interface Recorded {
  hasLog: boolean;
  /** The blamed messages, in the order of their sending. */
  blamed: readonly Blamed[];
  /** Whether a node sends a message to a node or a service. */
  hasPeers: boolean;
  /**
   * The clients of a node share one box in the picture. This maps the id of
   * each box to the client that sent its latest request.
   */
  senders: Readonly<Record<string, string | undefined>>;
}

/** The state of the run at a moment. */
export interface Frame {
  nowMs: number;
  /** The number of steps so far. */
  step: number;
  /** The number of lines in the trace. */
  events: number;
  /** The expected end of the run. */
  endMs: number;
  /** The time of the next event; `undefined` at the end. */
  nextMs: number | undefined;
  ended: boolean;
  nodes: readonly NodeView[];
  /** The workload's clients, and any other clients that have sent a request. */
  clients: readonly string[];
  /** In a recording: the node that each client sends its first request to. */
  homes?: Readonly<Record<string, string>>;
  /** Present only if the frame is from a recording. */
  recorded?: Recorded;
  waitingClients: readonly WaitingClient[];
  /** The clients that have given up their latest request. */
  unanswered: readonly string[];
  /** The receivers that are neither nodes nor clients: services, and ids that don't exist. */
  services: readonly string[];
  /** Those of `services` that don't exist. A recording doesn't have this field. */
  unknownIds?: readonly string[];
  /** The latest number that a key-value service holds under its main key. */
  stored?: { store: string; key: string; value: number } | undefined;
  flying: readonly Flying[];
  /** The messages that were lost since the last frame. */
  lost: readonly Lost[];
  /** Callbacks that ended since the last frame. */
  callbacksEnded: readonly Ended[];
  cuts: readonly Cut[];
  /** The groups of the user's latest partition. The links may have changed since. */
  partition?: readonly (readonly string[])[] | undefined;
  /** The last two leaders of Gyre's Raft, in order. They may have stopped leading. */
  elected?: readonly Elected[] | undefined;
  broken: readonly Broken[];
  /** A leak doesn't stop the run, so that the user can watch it grow. */
  leak?: Leaking | undefined;
  /** The reason why the checks of a run that has ended couldn't decide. */
  doubt?: string | undefined;
  /** Whether the user's code has caused an error since the last frame. */
  hasError: boolean;
  /** The description of the last step, after a single step. */
  stepText?: string | undefined;
  /** The decision that a Raft node made in the last step. */
  decision?: string | undefined;
}

/** The part of a frame that shows the nodes and the network. */
export type Scene = Pick<Frame, "nodes" | "flying" | "cuts">;
