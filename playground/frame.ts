/** The data of one animation frame, which the worker sends to the page. */
import type { ReplicaSnapshot } from "../lib/testing/sim/scenarios/replica_snapshot.ts";
import type { Linked } from "./linked.ts";

/** A message in flight. */
export interface Flying {
  /** Its number in the trace. */
  m: number;
  src: string;
  dest: string;
  type: string;
  sentMs: number;
  arrivesMs: number;
  /** The last time it was delayed, and the part of its way that it had covered by then, from 0 to 1. */
  delayed?: { atMs: number; part: number } | undefined;
  isReply: boolean;
  /** Whether it will be lost, unless its link is restored before it arrives. */
  isCut?: boolean;
  /** The kind of error: "refused" is definite, "failed" is not. */
  error: "failed" | "refused" | undefined;
  /** The sender's term, if the message has one. */
  term: number | undefined;
}

/** A message that was lost. */
export interface Lost extends Pick<Flying, "m" | "src" | "dest"> {
  atMs: number;
  /** The fraction of its way that it had covered, from 0 to 1. Earlier frames may show a more exact position. */
  part: number;
  /** Whether the user has dropped it. */
  isDropped?: boolean;
}

/** A pending callback. */
export interface Waiting {
  /** The `msg_id` of its RPC. */
  id: number;
  dest: string;
  sinceMs: number;
  untilMs: number;
}

/** A timer that a node shows, such as its election timeout. */
export interface Timer {
  sinceMs: number;
  untilMs: number;
  /** Whether it is the time limit of a request. */
  isRequest?: boolean;
}

/** The result of an RPC. */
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
  /** The speed of its monotonic clock: 1 is correct. */
  rate: number;
  /** The offset of its wall clock, in ms. */
  wallAheadMs: number;
  /** The pending callbacks, ordered by deadline. Only the first one if there are more than {@linkcode MAX_RINGS}. */
  waiting: readonly Waiting[];
  /** The number of pending callbacks. */
  pending: number;
  /** A histogram of their remaining time, with 20 bins. Only if there are more than {@linkcode MAX_RINGS}. */
  left: readonly number[] | undefined;
  /** The time of the reaper's timer; `undefined` if it is not set. */
  reaperMs: number | undefined;
  counts: NodeCounts;
  /** Its role, such as "leader", if its code shows one. */
  role: string | undefined;
  /** Its term, if its code shows one. */
  term: number | undefined;
  /** The timers that its code shows, instead of its pending callbacks. */
  timers: readonly Timer[] | undefined;
  /** Other data that its code shows. */
  shown: string | undefined;
  /** Whether its code shows that something is wrong. */
  alert: boolean;
  /** More of its state, if it is one of Gyre's Raft replicas. */
  replica?:
    | Pick<
      ReplicaSnapshot,
      "votedFor" | "lastIndex" | "commitIndex" | "followers"
    >
    | undefined;
  /** The number of messages that have arrived, and that it hasn't read yet. */
  unread?: number;
}

/** A client that waits for a reply. */
export interface WaitingClient {
  id: string;
  /** The node that it has asked. */
  node: string;
  sinceMs: number;
  /** Whether the node was restarted since, and has lost the request. */
  isLost: boolean;
}

/** The maximum number of callbacks to show as rings. More of them are shown as a histogram. */
export const MAX_RINGS = 100;

/** One direction of a cut link. */
export interface Cut {
  src: string;
  dest: string;
}

/** The leader of a term of Raft. */
export interface Elected {
  node: string;
  term: number;
  /** The time of its first message as the leader, in ms. */
  atMs: number;
}

/** A violation, as the page describes it. */
export interface Broken {
  check: string;
  /** A sentence for people who don't know the check. */
  said: string;
  /** A shorter form of `said`, for a place that also shows the details. */
  title: string;
  /** The explanation; empty if there is no more to say. */
  details: readonly Linked[];
  /** The number of the trace's event. */
  event: number;
  atMs: number;
  /** An earlier time that shows it better than a message, in ms. */
  seenMs?: number | undefined;
  /** The nodes that it concerns. */
  nodes: readonly string[];
}

/** The result of a check so far. */
export interface Verdict {
  /** The name of the check. */
  name: string;
  /** Whether it checks the exercise, not the library. */
  isOwn: boolean;
  /** "unknown" means that the check could not be decided yet. */
  outcome: "holds" | "broken" | "unknown";
  text: string;
  /** A sentence for people who don't know the check. */
  said: string;
}

/** The facts that only the player of recordings needs. */
export interface Recorded {
  hasLog: boolean;
  /** Whether a node sends a message to a node or a service. */
  hasPeers: boolean;
  /** The clients of a node share one box, under the id of the first. This maps it to the latest sender. */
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
  /** The clients of the workload, and others once they have sent a request. */
  clients: readonly string[];
  /** In a recording: the node that each client sends its first request to. */
  homes?: Readonly<Record<string, string>>;
  /** Only a recording has this. */
  recorded?: Recorded;
  waitingClients: readonly WaitingClient[];
  /** The clients that have given up their latest request. */
  unanswered: readonly string[];
  /** The receivers that are neither nodes nor clients: services, and ids that don't exist. */
  services: readonly string[];
  /** The latest number under the main key of a store. */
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
  /** Whether the user's code has caused an error since the last frame. */
  hasError: boolean;
  /** The description of the last step, after a single step. */
  stepText?: string | undefined;
  /** The decision of a Raft node in that step. */
  decision?: string | undefined;
}
