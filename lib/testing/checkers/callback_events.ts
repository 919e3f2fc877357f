/**
 * The events inside a node that show what became of its callbacks. Messages can't
 * show them, so Gyre has them only for programs that it can watch, or that log them.
 */
import type { SourceLine } from "./facts.ts";

/**
 * The node has passed a callback to `async_rpc`, for the RPC of an operation. The
 * events include all calls before that time.
 */
export interface Registration {
  kind: "rpc";
  operation: number;
  /** Identifies the callback's code, which several RPCs may share. */
  callback: number;
  /** The time on the node's monotonic clock. */
  atMs: number;
  /** The lowest `msg_id` in the node's table `callback_times` before that, if there is one. */
  oldestId: number | null;
}

/**
 * An argument of a callback. `null` is Python's `None`. The fields are those of a
 * message's body, so any other value has none.
 */
export type Argument = {
  type?: string | null;
  echo?: number | null;
  code?: number | null;
  inReplyTo?: number | null;
} | null;

/** The body of a callback has started. */
export interface Call {
  kind: "call";
  callback: Registration["callback"];
  atMs: Registration["atMs"];
  arguments: readonly Argument[];
  /** The caller, unless only a library was on the stack. */
  place: SourceLine | null;
  /** Whether the code has no other use than as the callback of the test's RPCs. */
  isExclusive: boolean;
}

/** A callback has logged its line, which names its RPC. */
export interface LoggedCall {
  kind: "logged-call";
  node: string;
  msgId: number;
  /** The line's arrival on the clock of the history. The call may be much older. */
  atMs: number;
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
  | LoggedCall
  | Scan
  | CaughtError
  | Definition;
