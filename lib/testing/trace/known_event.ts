/**
 * The exact types of the events that diagrams and explanations read. The public
 * type {@linkcode TraceEvent} covers all events, so most of its fields are
 * optional. In every event, `t` is the time in ms and `e` is the event's name.
 */
import type { TracedBody, TraceEvent } from "./event.ts";
import type { Fault } from "./fault.ts";

/** A message was sent. Later events refer to it by its number, `m`. */
export interface SendEvent {
  t: number;
  e: "send";
  m: number;
  src: string;
  dest: string;
  body: TracedBody;
}

/** A copy of a message arrived, or was lost. */
export interface DeliveryEvent {
  t: number;
  e: "recv" | "lost";
  m: number;
  /** The reason for a loss, such as "partition". */
  why?: string;
}

/** A node started an RPC. `id` is the request's `msg_id`. */
export interface RpcStartEvent {
  t: number;
  e: "rpc";
  node: string;
  id: number;
  /** The timeout, which a simulation states if it exceeds five minutes. */
  timeoutMs?: number;
  /** Whether the RPC has an `AbortSignal`. Present only with `timeoutMs`. */
  hasSignal?: boolean;
}

/** A node stopped waiting for the reply to an RPC. */
export interface RpcEndEvent {
  t: number;
  e: "end";
  node: string;
  id: number;
  /** The RPC's outcome. "reaped" means that the RPC timed out. */
  how: "replied" | "reaped" | "cancelled";
}

/** A fault began. Its "heal" event has the same number in `fault`. */
export type FaultEvent = Fault & {
  t: number;
  e: "fault";
  fault: number;
  /** The affected node, if the fault targets a single node. */
  node?: string;
};

/** A fault ended. */
export interface HealEvent {
  t: number;
  e: "heal";
  fault: number;
}

/** A check failed. */
export interface ViolationEvent {
  t: number;
  e: "violation";
  check: string;
  text: string;
}

/** An annotation for diagrams. */
export interface NoteEvent {
  t: number;
  e: "note";
  /** The text for each node, by the node's id. */
  texts: Record<string, string>;
}

/** A node started. */
interface StartEvent {
  t: number;
  e: "start";
  node: string;
}

/**
 * Any of the events declared above. Traces also contain other events, so code
 * that switches on `e` must ignore unknown names.
 */
export type KnownEvent =
  | SendEvent
  | DeliveryEvent
  | RpcStartEvent
  | RpcEndEvent
  | FaultEvent
  | HealEvent
  | ViolationEvent
  | NoteEvent
  | StartEvent;

/** The name of a known event, such as "send". */
export type EventName = KnownEvent["e"];

/**
 * The known event with a given name. `Extract` would miss `DeliveryEvent`,
 * which has two names.
 */
type NamedEvent<Name extends EventName> = KnownEvent & { e: Name };

/** Narrows an event by its name. The other fields are not validated. */
export function isEvent<Name extends EventName>(
  event: TraceEvent,
  name: Name,
): event is NamedEvent<Name> {
  return event.e === name;
}
