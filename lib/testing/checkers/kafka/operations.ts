/** The operations of Maelstrom's workload `kafka`, in which each key names a log. */
import { isJsonObject } from "../../util/json_types.ts";
import type { HistoryEntry } from "../history.ts";

/** A position in a log. Offsets beyond the safe integer range are bigints. */
export type Offset = number | bigint;

/** Maps the keys of logs to offsets. */
export type Offsets = Record<string, Offset>;

/** A message in the reply to a poll. */
export type LogRecord = [offset: Offset, message: unknown];

/** Appends the message `value` to a log. */
export interface SendRequest extends HistoryEntry {
  f: "send";
  key: string;
}

/** A successful send, with the offset of its message. */
export interface Send extends SendRequest {
  result: Offset;
}

/** Reads messages from the logs in `value`, starting at the given offsets. */
export interface PollRequest extends HistoryEntry {
  f: "poll";
  value: Offsets;
}

/** A successful poll. */
export interface Poll extends PollRequest {
  /** The messages by log. Maelstrom accepts `null` in place of an empty list. */
  result: Record<string, LogRecord[] | null>;
}

/** Stores the offsets up to which a client has processed the logs in `value`. */
export interface Commit extends HistoryEntry {
  f: "commit";
  value: Offsets;
}

/** Lists the committed offsets of the logs in `value`. */
export interface Listing extends HistoryEntry {
  f: "committed";
  value: string[];
  result: Offsets;
}

/** A successful operation with a well-formed result. */
export type ValidOperation = Send | Poll | Commit | Listing;

/** The messages that one poll returned for one log. */
export interface Batch {
  poll: Poll;
  key: string;
  records: LogRecord[];
}

/** Whether an operation is a send, whatever its outcome. */
export function isSendRequest(entry: HistoryEntry): entry is SendRequest {
  return entry.f === "send";
}

/** Whether an operation is a poll, whatever its outcome. */
export function isPollRequest(entry: HistoryEntry): entry is PollRequest {
  return entry.f === "poll";
}

/**
 * Whether an operation succeeded, for a history from Maelstrom's workload. Its
 * clients record a success only if the reply matches its schema. For any other
 * history, also use {@linkcode hasValidResult}.
 */
export function isTrustedSuccess(entry: HistoryEntry): entry is ValidOperation {
  return entry.status === "ok";
}

/** Returns the operations that satisfy {@linkcode isTrustedSuccess}. */
export function trustSuccessful(
  history: readonly HistoryEntry[],
): ValidOperation[] {
  return history.filter(isTrustedSuccess);
}

/** Whether an operation appends a message to a log. */
export function isSend(entry: ValidOperation): entry is Send {
  return entry.f === "send";
}

/** Whether an operation reads messages. */
export function isPoll(entry: ValidOperation): entry is Poll {
  return entry.f === "poll";
}

/** Whether an operation commits offsets. */
export function isCommit(entry: HistoryEntry): entry is Commit {
  return entry.f === "commit";
}

/** Whether an operation lists committed offsets. */
export function isListing(entry: ValidOperation): entry is Listing {
  return entry.f === "committed";
}

/** Whether a successful operation's result has the right shape for its type. */
export function hasValidResult(entry: HistoryEntry): entry is ValidOperation {
  const { f, result } = entry;
  if (f === "send") return isOffset(result);
  if (f === "commit") return true;
  if (!isJsonObject(result)) return false;
  if (f === "poll") return Object.values(result).every(isLogRecordsOrNull);
  // A listing may report -1 for a log without a committed offset.
  return Object.values(result).every(isInteger);
}

function isLogRecordsOrNull(value: unknown): value is LogRecord[] | null {
  return value === null || (Array.isArray(value) && value.every(isLogRecord));
}

function isLogRecord(value: unknown): value is LogRecord {
  return Array.isArray(value) && value.length === 2 && isOffset(value[0]);
}

function isOffset(value: unknown): value is Offset {
  return isInteger(value) && value >= 0;
}

function isInteger(value: unknown): value is number | bigint {
  return Number.isSafeInteger(value) || typeof value === "bigint";
}

/** Returns a map key for an offset in a log. */
export function positionId(key: string, offset: Offset): string {
  return `${offset} ${key}`;
}

/** Returns the next offset, with the same numeric type. */
export function offsetAfter(offset: Offset): Offset {
  return typeof offset === "bigint" ? offset + 1n : offset + 1;
}

/** Returns the messages that a successful poll returned for a log. */
export function recordsOf(poll: Poll, key: string): LogRecord[] {
  return poll.result[key] ?? [];
}

/** Returns the offsets that a successful poll returned for a log. */
export function polledOffsets(poll: Poll, key: string): Offset[] {
  return recordsOf(poll, key).map(([offset]) => offset);
}

/** Splits the result of a successful poll by log. */
export function splitIntoBatches(poll: Poll): Batch[] {
  return Object.keys(poll.result).map((key) => ({
    poll,
    key,
    records: recordsOf(poll, key),
  }));
}

/** Returns the subject of a report's sentence, such as "operation 3, a poll at n1,". */
export function describeOperation({ index, f, node }: HistoryEntry): string {
  const name = f === "committed" ? "list of committed offsets" : f;
  return `operation ${index}, a ${name} at ${node},`;
}
