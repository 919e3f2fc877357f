/**
 * The events inside a node that show what became of its callbacks. Messages can't
 * show them, so Gyre has them only for programs that it can watch.
 */
import type { SourceLine } from "./facts.ts";

/** The node has passed a callback to `async_rpc`, for the RPC of an operation. */
export interface Registration {
  kind: "rpc";
  operation: number;
  /** The lowest `msg_id` in the node's table `callback_times` before that, if there is one. */
  oldestId: number | null;
}

/**
 * An argument of a callback. `null` is Python's `None`. The fields are those of a
 * message's body, so any other value has none.
 */
export type Argument = { type?: string | null; echo?: number | null } | null;

/** The node has called the callback of an operation's RPC. */
export interface Call {
  kind: "call";
  operation: number;
  /** The time since the registration, on the node's monotonic clock. */
  ageMs: number;
  arguments: readonly Argument[];
  /** The caller, unless only a library was on the stack. */
  place: SourceLine | null;
}

/** `reap_expired_callbacks` has called some callbacks, and returned an integer. */
export interface Scan {
  kind: "scan";
  result: number;
  calls: number;
  /** The calls in this scan and in all earlier ones. */
  allCalls: number;
}

/** An error has ended a call of `reap_expired_callbacks`, and the node has called it again. */
export interface CaughtError {
  kind: "caught-error";
  /** For example "KeyError: 4". */
  text: string;
  place: SourceLine | null;
}

/** The node has defined `reap_expired_callbacks` or `handle_reply`. */
export interface Definition {
  kind: "reaper" | "reply-handler";
  place: SourceLine;
}

/** An event inside a node. */
export type CallbackEvent =
  | Registration
  | Call
  | Scan
  | CaughtError
  | Definition;
