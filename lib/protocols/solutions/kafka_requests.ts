/**
 * Request parsing and reply building, shared by the gossip and Raft solutions of
 * Maelstrom's `kafka`.
 */
import { type Body, show } from "../../core/rpc/message.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { isObject } from "../../util/is_object.ts";

/** A message and its offset in a log. */
export type Entry = readonly [offset: number, msg: unknown];

/** A log's key, paired with an offset in that log. */
export type KeyOffset = [key: string, offset: number];

/** The maximum number of messages that a poll returns for each log. */
export const MAX_POLL_ENTRIES = 100;

/**
 * Reads a `send` request.
 *
 * @throws {RpcError} The request is malformed.
 */
export function readSend({ key, msg }: Body): { key: string; msg: unknown } {
  if (typeof key !== "string") {
    throw malformedRequestError(
      `send: 'key' must be a string, got ${show(key)}`,
    );
  }
  if (msg === undefined) throw malformedRequestError("send: 'msg' is missing");
  return { key, msg };
}

/**
 * Reads the keys of a `list_committed_offsets` request.
 *
 * @throws {RpcError} `keys` is not a list.
 */
export function readKeys({ keys }: Body): unknown[] {
  if (Array.isArray(keys)) return keys;
  throw malformedRequestError(
    `list_committed_offsets: 'keys' must be a list, got ${show(keys)}`,
  );
}

/**
 * Reads the offsets of a `poll` or `commit_offsets` request.
 *
 * @throws {RpcError} The request is malformed.
 */
export function readOffsets({ type, offsets }: Body): KeyOffset[] {
  if (isObject(offsets)) {
    const entries = Object.entries(offsets);
    if (entries.every(isKeyOffset)) return entries;
  }
  const expected = "an object with an integer for each key";
  throw malformedRequestError(
    `${type}: 'offsets' must be ${expected}, got ${show(offsets)}`,
  );
}

/**
 * Builds the reply to a `poll`. It leaves out logs that have no messages from
 * the given offset on.
 */
export function pollReply(
  offsets: readonly KeyOffset[],
  readLog: (key: string, offset: number) => readonly Entry[],
): { msgs: Record<string, readonly Entry[]> } {
  const logs = offsets.map(([key, from]) => [key, readLog(key, from)] as const);
  const nonEmptyLogs = logs.filter(([, entries]) => entries.length > 0);
  return { msgs: Object.fromEntries(nonEmptyLogs) };
}

/**
 * Builds the reply to a `list_committed_offsets`. It leaves out logs without a
 * committed offset.
 */
export function committedOffsetsReply(
  keys: readonly unknown[],
  committed: ReadonlyMap<string, number>,
): { offsets: Record<string, number> } {
  const offsets: KeyOffset[] = [];
  for (const key of keys) {
    if (typeof key !== "string") continue; // no log has such a key
    const offset = committed.get(key);
    if (offset !== undefined) offsets.push([key, offset]);
  }
  return { offsets: Object.fromEntries(offsets) };
}

function isKeyOffset(entry: [key: string, value: unknown]): entry is KeyOffset {
  return Number.isSafeInteger(entry[1]);
}

function malformedRequestError(text: string): RpcError {
  return new RpcError(ErrorCode.malformedRequest, text);
}
