/**
 * The data of the page's side panels, which the simulation worker computes on
 * request. All times are simulated, in ms.
 */
import type {
  Intervention,
  InterventionOutcome,
} from "../lib/testing/sim/cluster/intervention.ts";
import type { ReplicaSnapshot } from "../lib/testing/sim/scenarios/replica_snapshot.ts";
import type { Scene, Verdict } from "./frame.ts";
import type { Failure } from "./failure.ts";
import type { LogLine } from "./log_line.ts";

/** The parts of the panels that are visible. The worker computes only these. */
export interface PanelQuery {
  /**
   * If set, requests the list of messages, filtered to those that contain this
   * text.
   */
  messages?: string | undefined;
  /** Whether to include the nodes' log lines. */
  log?: boolean;
  /** Whether to include the replicated logs of the Raft nodes. */
  logs?: boolean;
  /** Whether to include the chart of pending callbacks. */
  chart?: boolean;
  /** Whether to include the scene before each of the user's changes. */
  made?: boolean;
  /** Whether the workload's checker may run even if it takes long. */
  mayBeLong?: boolean;
  drawing?: DrawingWanted;
}

/** Options of the diagram of the last events. */
export interface DrawingWanted {
  /** The maximum number of events. */
  most: number;
  /** The width, in px. It is exceeded if there are too many lanes. */
  width: number;
  /** Whether clients have lanes. */
  clients: boolean;
}

/** The state of a message. */
export type Fate = "on its way" | "arrived" | "garbled" | "lost";

/** A message, as a row of a table. */
export interface MessageRow {
  m: number;
  atMs: number;
  src: string;
  dest: string;
  type: string;
  isReply: boolean;
  error: "failed" | "refused" | undefined;
  fate: Fate;
  /**
   * The reason why the message was lost, or the number of its arrivals if it
   * was duplicated.
   */
  why: string | undefined;
  /** The start of the message's body. */
  body: string;
}

/** A message with its whole body. */
export interface MessageDetails extends MessageRow {
  body: string;
  /** The time at which the message arrived or was lost. */
  endedMs: number | undefined;
}

/** An entry of a replicated log. */
export interface LogEntry {
  index: number;
  term: number;
  /** Describes the entry. */
  text: string;
  /**
   * Whether an earlier entry has the same request, so that this entry changes
   * nothing.
   */
  isAgain: boolean;
}

/** A replica's log and state. */
export interface NodeLog extends Omit<ReplicaSnapshot, "entries" | "role"> {
  node: string;
  role: string;
  entries: readonly LogEntry[];
}

/** The number of pending callbacks over time. */
export interface Chart {
  curves: readonly Curve[];
  /** The highest value on any curve. */
  most: number;
}

/** A line of the chart. */
export interface Curve {
  /** The node, or `undefined` for the sum over all nodes. */
  node: string | undefined;
  points: readonly (readonly [atMs: number, pending: number])[];
}

/** A fault that the run has reached. */
export interface PastFault {
  /** The index of the fault's line in the trace. */
  line: number;
  kind: string;
  node: string | undefined;
  /** A description, such as "crash of n1". */
  text: string;
  fromMs: number;
  /** The end of the fault, or `Infinity` if it has not ended yet. */
  untilMs: number;
}

/** A request that the user made a client send, and its outcome. */
export interface AskedByHand {
  /** The number of the intervention, from 0. */
  number: number;
  client: string;
  node: string;
  /** The operation's name, such as "read". */
  f: string;
  /**
   * The time of the intervention. The client sends the request once its current
   * request has ended.
   */
  askedMs: number;
  /**
   * Whether the request is a write that a node other than `node` has put into
   * Raft's log.
   */
  isPassedOn: boolean;
  outcome: "waits" | "answered" | "failed" | "unanswered";
  /** Describes the outcome. */
  text: string;
}

/** A change that has taken effect. */
export interface MadeChange {
  /** The number of the intervention, from 0. */
  number: number;
  change: Intervention;
  /** The scene just before the change. */
  before: Scene;
}

/** The contents of the panels. */
export interface Panels {
  /** The latest messages, newest first. `found` is the number of matching messages. */
  messages:
    | { rows: readonly MessageRow[]; found: number; all: number }
    | undefined;
  log: readonly LogLine[] | undefined;
  logs: readonly NodeLog[] | undefined;
  chart: Chart | undefined;
  /** All faults up to the latest time that the run has reached. */
  faults: readonly PastFault[];
  verdicts: readonly Verdict[];
  /** A remark on a run that has passed. */
  remark: string | undefined;
  /** Whether the workload's checker has yet to run for this state, because it takes long. */
  isCheckDue: boolean;
  /**
   * Whether the workload's checker fails, but the first failing event has not
   * been searched for yet.
   */
  breaks: boolean;
  /** The diagram as SVG. */
  diagram: string | undefined;
  /** The types of messages, in the order of their colours. */
  types: readonly string[];
  /** The types that nodes have sent, other than as replies. */
  nodeTypes: readonly string[];
  /** Whether a message has been lost. */
  hasLosses: boolean;
  interventions: readonly InterventionOutcome[];
  /** The message that each intervention changed, such as "read n0 → n1". */
  changed: readonly (string | undefined)[];
  made?: readonly MadeChange[] | undefined;
  asked: readonly AskedByHand[];
  /** The last error of the user's code. */
  codeError: Failure | undefined;
}
