/** Interventions: changes to a running simulation. */
import type { SendBody } from "../../../core/node/node.ts";
import type { Operation } from "../../checkers/history.ts";

/**
 * The time of an intervention. {@linkcode Simulation.intervene} returns both
 * fields. Together they identify the moment exactly, even if earlier
 * interventions change later events. Without either field the intervention
 * happens at once.
 */
export interface InterventionTime {
  /**
   * The number of steps that run before the intervention. If `atMs` is also
   * set, `step` only orders the intervention among the events at that time.
   */
  step?: number;
  /**
   * The simulated time in ms, rounded to µs. Without `step`, everything due by
   * then happens first.
   */
  atMs?: number;
}

/** Drops, delivers, delays or duplicates a message in flight. */
export interface MessageIntervention {
  /** The action. */
  kind: "drop" | "deliver" | "delay" | "duplicate";
  /** The message's number in the trace. */
  message: number;
  /**
   * Selects one copy of a duplicated message. The original is 0.
   *
   * @default the copy that arrives next
   */
  copy?: number;
  /**
   * The delay of the message, or of its duplicate, in ms. Required for "delay".
   * Not allowed for "drop" and "deliver".
   *
   * @default {0}
   */
  ms?: number;
}

/** Cuts a link, or restores it. */
export interface LinkIntervention {
  /** The action. */
  kind: "cut" | "mend";
  /** The sender: a node, client or service. */
  src: string;
  /** The receiver. */
  dest: string;
  /**
   * Whether to leave the direction from `dest` to `src` unchanged.
   *
   * @default {false}
   */
  oneWay?: boolean;
}

/**
 * Divides the nodes into groups that can't reach each other. Replaces all
 * active cuts and partitions, including those of planned faults.
 */
export interface PartitionIntervention {
  /** The action. */
  kind: "partition";
  /**
   * The groups. Unlisted nodes form one additional group. A single group of all
   * nodes restores all links.
   */
  groups: readonly (readonly string[])[];
}

/** Crashes, restarts, pauses or resumes a node's process. */
export interface ProcessIntervention {
  /** The action. */
  kind: "crash" | "restart" | "pause" | "resume";
  /** The node. */
  node: string;
}

/** Makes a node slow. Use 0 ms to restore its normal speed. */
export interface SlowIntervention {
  /** The action. */
  kind: "slow";
  /** The node. */
  node: string;
  /** The time that the node takes to handle a message, in ms. */
  messageMs: number;
  /**
   * The time that the node takes to run an RPC's callback, in ms.
   *
   * @default {0}
   */
  callbackMs?: number;
}

/** Changes a node's clocks. An omitted setting keeps its current value. */
export interface ClockIntervention {
  /** The action. */
  kind: "clock";
  /** The node. */
  node: string;
  /** The speed of the monotonic clock, from 0.001 to 1000; 1 is normal. */
  rate?: number;
  /** The offset of the wall clock, in ms. */
  wallOffsetMs?: number;
}

/**
 * Sends a message from a client. The workload's checker doesn't know about this
 * message, so problems found afterwards are reported as undecided.
 */
export interface SendIntervention {
  /** The action. */
  kind: "send";
  /** The client's id. The client is created if it doesn't exist. */
  src: string;
  /** The node. */
  dest: string;
  /** The message's body. A missing `msg_id` is added. */
  body: SendBody;
}

/** Starts another operation of the workload. It is added to the history. */
export interface AskIntervention {
  /** The action. */
  kind: "ask";
  /** The client's id. The client is created if it doesn't exist. */
  client: string;
  /** The node. */
  node: string;
  /** The operation. */
  operation: Operation;
}

/** A change to a simulation. */
export type InterventionAction =
  | MessageIntervention
  | LinkIntervention
  | PartitionIntervention
  | ProcessIntervention
  | SlowIntervention
  | ClockIntervention
  | SendIntervention
  | AskIntervention;

/**
 * A change to a simulation and the time to apply it, as plain data. Like all
 * faults, those caused by an intervention end at `durationMs`. From then on,
 * interventions have no effect.
 */
export type Intervention = InterventionTime & InterventionAction;

/** A kind of intervention. */
export type InterventionKind = InterventionAction["kind"];

/** An intervention and its outcome. */
export interface InterventionOutcome {
  /** The intervention. */
  intervention: Intervention;
  /** The outcome. "to come" means that the intervention is still pending. */
  outcome: "done" | "without effect" | "to come";
  /** The reason why the intervention had no effect, if it had none. */
  why?: string;
}
