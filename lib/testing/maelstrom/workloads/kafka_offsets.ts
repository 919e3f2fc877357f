/** The offsets that a client of the workload `kafka` polls and commits. */
import type { Operation } from "../../checkers/history.ts";
import {
  isTrustedSuccess,
  type Offset,
  offsetAfter,
  type Offsets,
  type PollRequest,
  splitIntoBatches,
} from "../../checkers/kafka/operations.ts";

/** Returns the offset of a log, or 0 if it has none. A log may be called "constructor". */
function offsetOf(offsets: Offsets, key: string): Offset {
  const offset = Object.hasOwn(offsets, key) ? offsets[key] : undefined;
  return offset ?? 0;
}

/** Raises `offsets[key]` to at least `offset`. A missing entry counts as 0. */
export function raiseOffset(
  offsets: Offsets,
  key: string,
  offset: Offset,
): void {
  const currentOffset = offsetOf(offsets, key);
  // `Math.max` would throw on an offset that is a bigint.
  offsets[key] = offset > currentOffset ? offset : currentOffset;
}

/**
 * Returns the offset from which to poll each log in `keys`: the log's entry in
 * `positions`, or 0 if there is none.
 */
export function startOffsets(
  keys: readonly string[],
  positions: Offsets = {},
): Offsets {
  return Object.fromEntries(keys.map((key) => [key, offsetOf(positions, key)]));
}

/**
 * Returns the last offset that a poll returned for each log. Omits logs without
 * messages. The map is empty unless the poll succeeded.
 */
export function lastPolledOffsets(poll: PollRequest): Map<string, Offset> {
  const offsets = new Map<string, Offset>();
  if (!isTrustedSuccess(poll)) return offsets;
  for (const { key, records } of splitIntoBatches(poll)) {
    const lastRecord = records.at(-1);
    if (lastRecord === undefined) continue;
    const [offset] = lastRecord;
    offsets.set(key, offset);
  }
  return offsets;
}

/** Returns the offsets from which a client continues after a poll. */
export function positionsAfter(poll: PollRequest): Offsets {
  const positions = { ...poll.value };
  for (const [key, lastOffset] of lastPolledOffsets(poll)) {
    raiseOffset(positions, key, offsetAfter(lastOffset));
  }
  return positions;
}

/** Returns the commit that follows a poll, or nothing if the poll returned no message. */
export function commitAfter(poll: PollRequest): Operation[] {
  const offsets = lastPolledOffsets(poll);
  if (offsets.size === 0) return [];
  return [{ f: "commit", value: Object.fromEntries(offsets) }];
}
