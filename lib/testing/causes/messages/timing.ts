/** Compares the times of messages and operations. */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { TracedMessage } from "./message.ts";

/** A node that reacts to a message is assumed to do so within this time. */
export const REACTION_MS = 100;
/** Times are whole µs, so a difference below half a µs is a rounding error. */
const TOLERANCE_MS = 0.0005;

/** Like `aMs <= bMs`, but tolerates the rounding errors of floats. */
export function isAtOrBefore(aMs: number, bMs: number): boolean {
  return aMs < bMs + TOLERANCE_MS;
}

/**
 * Whether the node that handled an operation sent the message between the
 * operation's invocation and its completion.
 */
export function isSentDuring(
  { src, sentMs }: TracedMessage,
  { node, invokedAt, completedAt }: HistoryEntry,
): boolean {
  return src === node && isAtOrBefore(invokedAt, sentMs) &&
    isAtOrBefore(sentMs, completedAt);
}
