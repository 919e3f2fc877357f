/**
 * The types of the trace events that the worker reads, and helpers for trace
 * lines.
 */
import { parseJson } from "../../lib/util/json.ts";
import type { TracedBody } from "../../lib/testing/trace/event.ts";
import type { RpcStartEvent } from "../../lib/testing/trace/known_event.ts";

export type { TraceEvent } from "../../lib/testing/trace/event.ts";

/** The resolution of an event's time, in ms. */
export const TICK_MS = 0.001;

/** A message was sent. */
export interface SendEvent {
  t: number;
  e: "send";
  /** The message's number, which links it to its "recv" or "lost" event. */
  m: number;
  src: string;
  dest: string;
  body: TracedBody;
}

/** A fault has begun. */
export interface FaultEvent {
  t: number;
  e: "fault";
  /** The fault's number, which links it to its "heal" event. */
  fault: number;
  kind: string;
  /** Absent for faults of the network. */
  node?: string;
}

/** An event with the fields that its kind always has. Readers skip other kinds. */
export type KnownEvent =
  | SendEvent
  | FaultEvent
  | { t: number; e: "recv"; m: number; garbled?: boolean }
  | { t: number; e: "lost"; m: number; why?: string }
  | RpcStartEvent
  | { t: number; e: "end"; node: string; id: number; how: string }
  | { t: number; e: "start"; node: string }
  | { t: number; e: "heal"; fault: number }
  | {
    t: number;
    e: "intervene";
    number: number;
    kind: string;
    message?: number;
  }
  | { t: number; e: "complete" };

/** Parses a line of a trace. */
export function parseEvent(line: string): KnownEvent {
  return parseJson(line);
}

/** Whether an id names one of the key-value stores that all nodes share. */
export function isSharedStore(id: string): boolean {
  return /^(?:lin|seq|lww)-kv$/.test(id);
}

/**
 * Gives Raft's pre-votes in a trace line the type "preVote". In the trace, they
 * have the same type as real votes.
 */
export function withPreVote(line: string): string {
  return line.replace(
    /"requestVote(Reply)?"(?=,"preVote":true)/,
    '"preVote$1"',
  );
}
