/** Operations and messages as lines of a plain timeline. */
import type { HistoryEntry } from "../checkers/history.ts";
import { clientOf } from "./messages/message.ts";
import { seconds, shown } from "./phrases.ts";

/** The maximum length of a body or a result. */
export const MAX_BODY = 160;

/** Formats a line of a timeline. */
export function stepLine(atMs: number, text: string, timeOf = seconds): string {
  return `${timeOf(atMs).padStart(9)}  ${text}`;
}

/** Describes a request and its result. */
export function operationText(entry: HistoryEntry, timeOf = seconds): string {
  const { index, node, completedAt, status, result, error, code } = entry;
  const { request = { type: entry.f } } = entry;
  const reply = status !== "ok"
    ? `${code === undefined ? "" : "error "}${error ?? "no reply"}`
    : result === undefined
    ? "ok"
    : shown(result, MAX_BODY);
  const end = completedAt === Infinity ? "" : ` at ${timeOf(completedAt)}`;
  return `operation ${index}: ${clientOf(entry)} sent ${
    bodyText(request)
  } to ${node}, result${end}: ${reply}`;
}

/** Formats a message's type and fields. */
export function bodyText(
  { type = "a message without 'type'", ...fields }: { type?: string },
): string {
  return Object.keys(fields).length === 0
    ? type
    : `${type} ${shown(fields, MAX_BODY)}`;
}
