/** Operations and messages as lines of a plain timeline. */
import type { HistoryEntry } from "../checkers/history.ts";
import { clientOf } from "./messages/message.ts";
import { formatSeconds, formatValue } from "./phrases.ts";

/** The maximum length of a body or a result. */
export const MAX_BODY_LENGTH = 160;

/** The width of the column of times. */
const TIME_WIDTH = 9;

/** Formats a line of a timeline: a right-aligned time, and a text. */
export function formatTimelineLine(
  atMs: number,
  text: string,
  formatTime = formatSeconds,
): string {
  return `${formatTime(atMs).padStart(TIME_WIDTH)}  ${text}`;
}

/** Describes a client's request and its result. */
export function formatOperation(
  operation: HistoryEntry,
  formatTime = formatSeconds,
): string {
  const { index, f, node, completedAt, request = { type: f } } = operation;
  const sent = `${clientOf(operation)} sent ${formatBody(request)} to ${node}`;
  const when = completedAt === Infinity ? "" : ` at ${formatTime(completedAt)}`;
  const result = describeResult(operation);
  return `operation ${index}: ${sent}, result${when}: ${result}`;
}

function describeResult({ status, result, error, code }: HistoryEntry): string {
  if (status === "ok") {
    return result === undefined ? "ok" : formatValue(result, MAX_BODY_LENGTH);
  }
  const reason = error ?? "no reply";
  return code === undefined ? reason : `error ${reason}`;
}

/** Formats a message's type and fields. */
export function formatBody(
  { type = "a message without 'type'", ...fields }: { type?: string },
): string {
  return Object.keys(fields).length === 0
    ? type
    : `${type} ${formatValue(fields, MAX_BODY_LENGTH)}`;
}
