/** The faults that a run can inject, and functions that describe them. */
import { addToGroup } from "../../util/group_by.ts";

/** The time during which a fault is active, in ms of simulated time. */
export interface FaultWindow {
  /** The time at which the fault starts. */
  at: number;
  /** The time at which the fault ends. */
  until: number;
}

/**
 * A fault that affects random messages: they are lost, delivered twice,
 * reordered or corrupted. "stray" delivers a reply a second time, from the
 * wrong sender. "refusal" makes a node's `rpc` and `send` fail, as if its
 * output buffer were full.
 */
export interface MessageFault extends FaultWindow {
  /** The kind of fault. */
  kind:
    | "loss"
    | "duplication"
    | "reordering"
    | "corruption"
    | "stray"
    | "refusal";
  /** The probability that a given message is affected, from 0 to 1. */
  probability: number;
}

/** Messages from one node to another are slow. */
export interface SlowFault extends FaultWindow {
  /** The kind of fault. */
  kind: "slow";
  /** The id of the sending node. */
  src: string;
  /** The id of the receiving node. */
  dest: string;
  /** The factor by which the latency grows. */
  factor: number;
}

/** A network partition: messages between some nodes are lost. */
export interface PartitionFault extends FaultWindow {
  /** The kind of fault. */
  kind: "partition";
  /** The shape of the partition; "links" if only `drops` defines it. */
  shape: PartitionShape | "links";
  /**
   * Maps each receiver to the senders whose messages are dropped.
   *
   * @default the shape, applied to the nodes in the order of their ids
   */
  drops?: Record<string, string[]>;
}

/**
 * The shape of a partition:
 * - "halves": two halves.
 * - "bridge": two halves, and one node that is connected to both.
 * - "majorities-ring": each node is connected to a different majority.
 * - "one-way": two halves; messages pass in one direction only.
 * - "single": one node is isolated.
 * - "apart": all nodes are isolated.
 */
export type PartitionShape =
  | "halves"
  | "bridge"
  | "majorities-ring"
  | "one-way"
  | "single"
  | "apart";

/**
 * A node crashes or pauses. When the fault ends, a crashed node restarts
 * without its in-memory state, and a paused node resumes.
 */
export interface NodeFault extends FaultWindow {
  /** The kind of fault. */
  kind: "crash" | "pause";
  /** The id of the affected node. */
  node: string;
  /**
   * Whether a crash also erases the node's disk. A simulation with such a crash
   * initializes all nodes the way `gyre up` does, and never tells a node that
   * it has restarted.
   */
  wipe?: boolean;
}

/** A node's monotonic clock runs too fast or too slow. */
export interface DriftFault extends FaultWindow {
  /** The kind of fault. */
  kind: "drift";
  /** The id of the affected node. */
  node: string;
  /** The clock's relative speed: 1 is accurate, and 2 is twice as fast. */
  rate: number;
}

/** A node's wall clock is wrong. */
export interface WallClockFault extends FaultWindow {
  /** The kind of fault. */
  kind: "wall-clock";
  /** The id of the affected node. */
  node: string;
  /** The clock's offset, in ms. A negative offset sets the clock back. */
  byMs: number;
}

/** A node is slow: incoming messages queue up, and timers fire late. */
export interface BusyFault extends FaultWindow {
  /** The kind of fault. */
  kind: "busy";
  /** The id of the affected node. */
  node: string;
  /** The time that the node takes to handle a message, in ms. */
  messageMs: number;
  /** The time that the node takes to run an RPC callback, in ms. */
  callbackMs: number;
}

/** Some RPC callbacks throw after they have run. */
export interface ThrowFault extends FaultWindow {
  /** The kind of fault. */
  kind: "throw";
  /** The probability that a given callback throws, from 0 to 1. */
  probability: number;
}

/** Any fault that a run can inject. */
export type Fault =
  | MessageFault
  | SlowFault
  | PartitionFault
  | NodeFault
  | DriftFault
  | WallClockFault
  | BusyFault
  | ThrowFault;

/**
 * A kind of fault. "wipe" stands for crashes with {@linkcode NodeFault.wipe}.
 * Within a run, wipes always affect the same minority of the nodes.
 */
export type FaultKind = Fault["kind"] | "wipe";

/**
 * The kinds of faults that a simulation may pick at random: all except "wipe",
 * which changes how nodes start.
 */
export const FAULT_KINDS: readonly FaultKind[] = [
  "loss",
  "duplication",
  "reordering",
  "corruption",
  "stray",
  "refusal",
  "slow",
  "partition",
  "crash",
  "pause",
  "drift",
  "wall-clock",
  "busy",
  "throw",
];

/** The partition shapes that a simulation may pick at random. */
export const PARTITION_SHAPES: readonly PartitionShape[] = [
  "halves",
  "majorities-ring",
  "one-way",
  "single",
  "bridge",
  "apart",
];

/**
 * Describes a fault in words, without its times. For a partition, only the
 * links in `drops` are listed; the default for its shape is not applied.
 *
 * @example
 * ```ts
 * import { describeFault } from "./fault.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const fault = { kind: "partition", at: 0, until: 9, shape: "halves" } as const;
 * const drops = { n0: ["n1", "n2"], n1: ["n0"], n2: ["n0"] };
 * assertEquals(
 *   describeFault({ ...fault, drops }),
 *   "partition: halves: n0 hears nothing from n1, n2; n1, n2 hear nothing from n0",
 * );
 * ```
 */
export function describeFault(fault: Fault): string {
  return `${fault.kind}: ${describeDetails(fault)}`;
}

function describeDetails(fault: Fault): string {
  switch (fault.kind) {
    case "crash":
    case "pause":
      return `node ${fault.node}${fault.wipe ? " loses its disk" : ""}`;
    case "partition":
      return `${fault.shape}: ${describePartition(fault.drops ?? {})}`;
    case "slow":
      return `messages from ${fault.src} to ${fault.dest} take ${fault.factor} times as long`;
    case "drift":
      return `the clock of ${fault.node} runs at ${fault.rate} times its speed`;
    case "wall-clock": {
      const seconds = Math.abs(fault.byMs) / 1000;
      const direction = fault.byMs < 0 ? "behind" : "ahead";
      return `the wall clock of ${fault.node} is ${seconds} s ${direction}`;
    }
    case "busy":
      return `${fault.node} needs ${fault.messageMs} ms for a message, ${fault.callbackMs} ms for a callback`;
    default: {
      // Round the percentage to one decimal place.
      const perMille = Math.round(fault.probability * 1000);
      return `${perMille / 10}% of ${AFFECTED_EVENTS[fault.kind]}`;
    }
  }
}

/** The events that a fault's probability applies to. */
const AFFECTED_EVENTS: Readonly<
  Record<MessageFault["kind"] | "throw", string>
> = {
  loss: "messages",
  duplication: "messages",
  reordering: "messages",
  corruption: "messages to nodes",
  stray: "replies to nodes",
  refusal: "messages that nodes send",
  throw: "RPC callbacks",
};

/** Describes which nodes are cut off from which. */
export function describePartition(drops: Record<string, string[]>): string {
  // Receivers that are cut off from the same senders share a clause.
  const receiversBySenders = new Map<string, string[]>();
  for (const [receiver, senders] of Object.entries(drops)) {
    addToGroup(receiversBySenders, senders.toSorted().join(", "), receiver);
  }
  if (receiversBySenders.size === 0) return "nobody is cut off";
  const clauses = [...receiversBySenders].map(([senders, receivers]) => {
    const verb = receivers.length === 1 ? "hears" : "hear";
    return `${receivers.toSorted().join(", ")} ${verb} nothing from ${senders}`;
  });
  return clauses.join("; ");
}
