/** The state of a simulation at a moment: plain data that can be cloned. */
import type { HistoryEntry } from "../checkers/history.ts";
import type { MessageInFlight } from "./cluster/in_flight_messages.ts";
import type { InterventionOutcome } from "./cluster/intervention.ts";
import type { NodeSnapshot } from "./cluster/node_snapshot.ts";
import type { SimulationCounts, Violation } from "./result.ts";
import type { Fault } from "../trace/fault.ts";

/** The state of a client. */
export interface ClientSnapshot {
  /** The client's id. */
  id: string;
  /** The client's operation in flight, if any. */
  asks?: HistoryEntry;
  /** Whether the client's latest request has timed out. */
  gaveUp?: boolean;
}

/** The next event of a simulation. */
export interface NextEvent {
  /** The simulated time, in ms. */
  atMs: number;
  /**
   * The kind of event: a message arrives, a node wakes up, a client's request
   * times out, or something else happens, such as the start of a fault.
   */
  kind: "message" | "node" | "client" | "other";
  /** The number of the message that arrives. */
  message?: number;
  /** The index of the arriving copy, from 0. A duplicated message has several copies. */
  copy?: number;
  /** The id of the node that wakes up. */
  node?: string;
  /** The client whose request times out. */
  client?: string;
}

/** An active fault. */
export interface ActingFault {
  /** The fault's number in the trace. */
  number: number;
  /** The fault's kind, time window and parameters. */
  fault: Fault;
}

/**
 * The state of a {@linkcode Simulation} at a moment: plain data for
 * `structuredClone` and `postMessage`.
 */
export interface Snapshot {
  /** The simulated time, in ms. */
  nowMs: number;
  /** The number of steps so far. */
  steps: number;
  /** The number of lines in the trace. */
  events: number;
  /** Whether all nodes have been initialized and clients have started. */
  ready: boolean;
  /** Whether the simulation has ended. */
  over: boolean;
  /** The next event. Absent if none is queued, or the simulation has ended. */
  next?: NextEvent;
  /** The nodes, ordered by id. */
  nodes: NodeSnapshot[];
  /** The state of each client. */
  clients: ClientSnapshot[];
  /** The ids of the services. */
  services: string[];
  /** The messages in flight, ordered by number. */
  messages: MessageInFlight[];
  /** The active faults, including those caused by interventions. */
  faults: ActingFault[];
  /** The past and future interventions. */
  interventions: InterventionOutcome[];
  /** The number of operations in the history. */
  operations: number;
  /** Counts of messages, RPCs and operations. */
  counts: SimulationCounts;
  /** The violations so far. */
  violations: Violation[];
}
