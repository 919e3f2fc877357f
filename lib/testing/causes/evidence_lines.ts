/** Formats operations and messages for a plain-text timeline. */
import type { HistoryEntry } from "../checkers/history.ts";
import { clientOf } from "./messages/message.ts";
import { formatSeconds, formatValue } from "./phrases.ts";

/** Message bodies and results are truncated to this many characters. */
export const MAX_BODY_LENGTH = 160;

/** The width of the timestamp column, in characters. */
const TIME_COLUMN_WIDTH = 9;

/** A message body. A faulty program may omit the `type`. */
interface PrintableBody {
  readonly type?: string;
  readonly [field: string]: unknown;
}

/** Prefixes `text` with a right-aligned timestamp. */
export function formatTimelineLine(
  atMs: number,
  text: string,
  formatTime = formatSeconds,
): string {
  return `${formatTime(atMs).padStart(TIME_COLUMN_WIDTH)}  ${text}`;
}

/** Describes a client's request and its result. */
export function formatOperation(
  operation: HistoryEntry,
  formatTime = formatSeconds,
): string {
  const { index, f, node, completedAt, request = { type: f } } = operation;
  const sent = `${clientOf(operation)} sent ${formatBody(request)} to ${node}`;
  const hasCompleted = completedAt !== Infinity;
  const completionTime = hasCompleted ? ` at ${formatTime(completedAt)}` : "";
  const result = describeResult(operation);
  return `operation ${index}: ${sent}, result${completionTime}: ${result}`;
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
  { type = "a message without 'type'", ...fields }: PrintableBody,
): string {
  return Object.keys(fields).length === 0
    ? type
    : `${type} ${formatValue(fields, MAX_BODY_LENGTH)}`;
}
