/**
 * The plan of an election run: a run that makes a cluster change its leader
 * many times. The plan is plain data. It names roles instead of nodes, and
 * waits for events instead of times, so it keeps its meaning if steps are
 * removed, and on any clock.
 */
import type { KeyRequest } from "./key_request.ts";

/** The clients' timeout, in ms. It is long, because even a late reply is evidence. */
export const PATIENT_CLIENT_MS = 600_000;

/** The waits before a step, in the order in which they happen. */
export interface Timing {
  /**
   * The event that the step waits for:
   * - "replies": the nodes that aren't cut off have answered their clients.
   * - "follower": a follower sends the leader its next message.
   */
  awaits: "replies" | "follower" | "nothing";
  pauseMs: number;
  /** The seed of the step's choices among the nodes and messages. */
  seed: number;
}

/** A client's request. */
export interface ClientStep extends Timing {
  kind: "request";
  request: KeyRequest;
  /** The receiver. "cut-off" is the node at which the latest partition was aimed. */
  to: "leader" | "follower" | "cut-off" | "any";
  /** Whether this is one of the reads that look for lost writes at the end. */
  isFinal: boolean;
}

/**
 * Heals the network, and sends requests until the cluster has taken a write and
 * returned it. If one probe has succeeded, each later one must succeed, too.
 */
export interface ProbeStep extends Timing {
  kind: "probe";
  /** Whether the cluster must then also serve with the nodes that have fallen behind in its majority. */
  needsCatchUp?: boolean;
}

/** A partition, which replaces the one before it. */
export interface CutStep extends Timing {
  kind: "cut";
  /**
   * The nodes that lose contact with the others. They are always a minority.
   * "receiver" is the node that got the latest request.
   */
  isolates:
    | "leader"
    | "leader-and-followers"
    | "followers"
    | "receiver"
    | "nobody";
  /** Whether the next candidate's messages wait until it has a rival. */
  tiesElection: boolean;
  /** Whether the messages on their way to the isolated nodes arrive when those return. */
  keepsInFlight: boolean;
}

/** A change in the share of messages that arrive late. */
export interface DelayStep extends Timing {
  kind: "delay";
  share: number;
  /** Whether the messages that are held during a reign all arrive at its end. */
  isBrief: boolean;
}

/** A crash of a node, which starts again at once. */
export interface RestartStep extends Timing {
  kind: "restart";
  /**
   * - "leader": the next candidate's messages then wait until a voter restarts.
   * - "voter": the next node that answers a candidate.
   * - "follower": the follower that has sent the leader its latest message.
   */
  victim: "leader" | "voter" | "follower";
}

/** A step that sends requests. */
export type RequestStep = ClientStep | ProbeStep;

/** A step that disturbs the cluster. */
export type FaultStep = CutStep | DelayStep | RestartStep;

/** A step of a plan. */
export type Step = RequestStep | FaultStep;

/** The steps of an election run. */
export interface ElectionPlan {
  /** The time that the nodes are expected to need for an election, in ms. */
  electionMs: number;
  /** The steps use the keys from 1 to this one. Probes use higher keys. */
  keyCount: number;
  steps: readonly Step[];
}

/** Whether a step sends requests, rather than causing a fault. */
export function isRequest(step: Step): step is RequestStep {
  return step.kind === "request" || step.kind === "probe";
}

/** Returns the requests of a plan. Their positions are their numbers. */
export function listRequestSteps({ steps }: ElectionPlan): RequestStep[] {
  return steps.filter(isRequest);
}

/** Returns the faults of a plan. Their positions are their numbers. */
export function listFaultSteps({ steps }: ElectionPlan): FaultStep[] {
  return steps.filter((step) => !isRequest(step));
}
