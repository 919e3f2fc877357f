/**
 * Types for a trace's messages and faults, and helpers to classify messages.
 */
import type { HistoryEntry } from "../../checkers/history.ts";
import { SERVICES } from "../../../core/node/services.ts";
import type { TracedBody } from "../../trace/event.ts";

/** A fault in a trace. */
export interface TracedFault {
  /** The kind of fault, such as "crash". */
  kind: string;
  /** The affected node; `undefined` if the fault doesn't target one node. */
  node: string | undefined;
  /** The start time, in ms. */
  fromMs: number;
  /** The end time, in ms; `Infinity` if the trace ends earlier. */
  untilMs: number;
}

/** A message in a trace. */
export interface TracedMessage {
  /** The message number. A trace numbers its messages in send order. */
  m: number;
  /** The sender's id. */
  src: string;
  /** The receiver's id. */
  dest: string;
  /** The body as it was sent. */
  body: TracedBody;
  /** The send time, in ms. */
  sentMs: number;
  /** The time of its first arrival, in ms; `Infinity` if it never arrived. */
  arrivedMs: number;
  /** The times at which further copies arrived, in ms. */
  againMs?: number[];
  /** The number of copies that arrived. */
  arrivals: number;
  /** The reason why the message was lost, such as "partition". */
  lost?: string | undefined;
  /** The fault that explains the loss, such as a partition or a crash. */
  fault?: TracedFault | undefined;
  /**
   * The number of the last message that the sender received before sending this
   * one.
   */
  after: number | undefined;
  /** The message number of the first reply to this message. */
  reply?: number;
  /** The message number of the request that this message answers. */
  request?: number;
}

type Endpoints = Pick<TracedMessage, "src" | "dest">;

/** Whether `id` is a client id: c0, c1, …, as in Maelstrom. */
export function isClient(id: string): boolean {
  // Fast path: the first letter rules out most ids without the regex.
  return id[0] === "c" && /^c\d+$/.test(id);
}

/** Whether `id` names a key-value store, such as "lin-kv". */
export function isStore(id: string): boolean {
  return id.endsWith("-kv");
}

/** Whether a message involves no client, only nodes and services. */
export function isInternal({ src, dest }: Endpoints): boolean {
  return !isClient(src) && !isClient(dest);
}

/** Whether a message is between two nodes. */
export function isBetweenNodes(message: Endpoints): boolean {
  return isInternal(message) && !SERVICES.has(message.src) &&
    !SERVICES.has(message.dest);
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
export function typeLabelOf({ type }: { type?: unknown }): string {
  return typeof type === "string" ? type : "(no type)";
}

/** Returns the id of an operation's client: "c1" for the process "c1.0". */
export function clientOf({ process }: HistoryEntry): string {
  const dot = process.indexOf(".");
  return dot === -1 ? process : process.slice(0, dot);
}

/** Returns a map key for the directed link from sender to receiver. */
export function linkOf({ src, dest }: Endpoints): string {
  return `${src} ${dest}`;
}

/**
 * Returns the key of the link in the opposite direction, which a reply takes.
 */
export function reverseLinkOf({ src, dest }: Endpoints): string {
  return `${dest} ${src}`;
}

/** Orders messages by first arrival, and then by send order. */
export function byArrival(a: TracedMessage, b: TracedMessage): number {
  // If neither arrived, the difference is `NaN`, which `||` treats as a tie.
  return a.arrivedMs - b.arrivedMs || a.m - b.m;
}

/** Whether `a` was sent before `b`, even if their send times are equal. */
export function wasSentBefore(a: TracedMessage, b: TracedMessage): boolean {
  return a.m < b.m;
}

/**
 * Whether `input` had arrived by the time that `output` was sent. Times can be
 * equal, so `input` must also have been sent first.
 */
export function arrivedBeforeSending(
  input: TracedMessage,
  output: TracedMessage,
): boolean {
  return input.arrivedMs <= output.sentMs && wasSentBefore(input, output);
}

/** Orders messages as they were sent. */
export function bySendOrder(a: TracedMessage, b: TracedMessage): number {
  return a.m - b.m;
}
