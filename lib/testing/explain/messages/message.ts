/** The messages and faults of a trace, and simple questions about a message. */
import type { HistoryEntry } from "../../checkers/history.ts";
import { SERVICES } from "../../../core/node/services.ts";
import type { TracedBody } from "../../trace/event.ts";

/** A fault in a trace. */
export interface TracedFault {
  /** Its kind, such as "crash". */
  kind: string;
  /** The affected node; `undefined` for a fault of the network. */
  node: string | undefined;
  /** Its start, in ms. */
  fromMs: number;
  /** Its end, in ms; `Infinity` if the trace ends earlier. */
  untilMs: number;
}

/** A message in a trace. */
export interface TracedMessage {
  /** Its number in the trace. */
  m: number;
  /** The sender's id. */
  src: string;
  /** The receiver's id. */
  dest: string;
  /** Its body. */
  body: TracedBody;
  /** The time at which it was sent, in ms. */
  sentMs: number;
  /** The time of its first arrival, in ms; `Infinity` if it never arrived. */
  arrivedMs: number;
  /** The number of copies that arrived. */
  arrivals: number;
  /** The reason for its loss, such as "partition". */
  lost?: string | undefined;
  /** The partition or crash that caused its loss. */
  fault?: TracedFault | undefined;
  /** The number of the last message that its sender had received. */
  after: number | undefined;
  /** The number of its first reply. */
  reply?: number;
  /** The number of the request that it answers. */
  request?: number;
}

type Ends = Pick<TracedMessage, "src" | "dest">;

/** Clients' ids are c0, c1, …, as in Maelstrom. No node may have such an id. */
export function isClient(id: string): boolean {
  // Checking the first letter spares most ids the regular expression.
  return id[0] === "c" && /^c\d+$/.test(id);
}

/** Whether an id is that of a key-value store. */
export function isStore(id: string): boolean {
  return id.endsWith("-kv");
}

/** Whether a message is between nodes, or between a node and a service. */
export function isInternal({ src, dest }: Ends): boolean {
  return !isClient(src) && !isClient(dest);
}

/** Whether a message is between two nodes. */
export function isBetweenNodes(ends: Ends): boolean {
  return isInternal(ends) && !SERVICES.has(ends.src) &&
    !SERVICES.has(ends.dest);
}

/** Whether a message has the type "error". */
export function isError({ body }: TracedMessage): boolean {
  return body.type === "error";
}

/** Whether at least one copy of a message has arrived. */
export function hasArrived({ arrivals }: TracedMessage): boolean {
  return arrivals > 0;
}

/** Whether the network has lost a message, and no copy of it has arrived. */
export function isLost({ lost, arrivals }: TracedMessage): boolean {
  return lost !== undefined && arrivals === 0;
}

/**
 * Returns a body's type for display. A message between nodes may lack a type.
 */
export function labelOf({ type }: { type?: unknown }): string {
  return typeof type === "string" ? type : "(no type)";
}

/** Returns the id of an operation's client: "c1" for the process "c1.0". */
export function clientOf({ process }: HistoryEntry): string {
  const dot = process.indexOf(".");
  return dot === -1 ? process : process.slice(0, dot);
}

/**
 * Returns a key for a message's link: the direction from its sender to its
 * receiver.
 */
export function linkOf({ src, dest }: Ends): string {
  return `${src} ${dest}`;
}

/**
 * Returns the key of the link in the opposite direction, which a reply takes.
 */
export function reverseLinkOf({ src, dest }: Ends): string {
  return `${dest} ${src}`;
}

/** Orders messages by their first arrivals. */
export function byArrival(a: TracedMessage, b: TracedMessage): number {
  return a.arrivedMs - b.arrivedMs || a.m - b.m;
}
