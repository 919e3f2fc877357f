/**
 * The line that a callback logs, so that a test of the callback exercise sees its call.
 * The closing parenthesis keeps a truncated line from naming another RPC.
 */

/** A test sets this variable for its nodes. Gyre's own node logs the line only then. */
export const WATCH_VARIABLE = "GYRE_CALLBACKS";

const CALL = /gyre-callback\((\d+)\)/g;

/** Returns the line for the callback of the RPC with this `msg_id`. */
export function formatCallLine(msgId: number | string): string {
  return `gyre-callback(${msgId})`;
}

/** Returns the `msg_id`s in a line of a log. Threads may have joined several lines. */
export function readCallLine(line: string): number[] {
  return [...line.matchAll(CALL)].map(([, msgId]) => Number(msgId));
}
