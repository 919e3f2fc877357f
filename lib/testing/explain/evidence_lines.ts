/** Operations and messages as lines of a plain timeline. */
import type { HistoryEntry } from "../checkers/history.ts";
import { clientOf } from "./messages/message.ts";
import { seconds, shown } from "./phrases.ts";

/** The maximum length of a body or a result. */
export const MAX_BODY = 160;

/** The width of the column of times. */
const TIME_WIDTH = 9;

/** Formats a line of a timeline: a right-aligned time, and a text. */
export function stepLine(
  atMs: number,
  text: string,
  formatTime = seconds,
): string {
  return `${formatTime(atMs).padStart(TIME_WIDTH)}  ${text}`;
}

/** Describes a client's request and its result. */
export function operationText(
  operation: HistoryEntry,
  formatTime = seconds,
): string {
  const { index, f, node, completedAt, request = { type: f } } = operation;
  const sent = `${clientOf(operation)} sent ${bodyText(request)} to ${node}`;
  const when = completedAt === Infinity ? "" : ` at ${formatTime(completedAt)}`;
  const result = describeResult(operation);
  return `operation ${index}: ${sent}, result${when}: ${result}`;
}

function describeResult({ status, result, error, code }: HistoryEntry): string {
  if (status === "ok") {
    return result === undefined ? "ok" : shown(result, MAX_BODY);
  }
  const reason = error ?? "no reply";
  return code === undefined ? reason : `error ${reason}`;
}

/** Formats a message's type and fields. */
export function bodyText(
  { type = "a message without 'type'", ...fields }: { type?: string },
): string {
  return Object.keys(fields).length === 0
    ? type
    : `${type} ${shown(fields, MAX_BODY)}`;
}
