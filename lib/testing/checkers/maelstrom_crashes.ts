/** Finds results that are valid, but would crash Maelstrom's own checkers. */
import { canonical } from "../../util/canonical.ts";
import { isJsonNumber } from "../util/json_types.ts";
import { type Problem, problem, toFindings } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import {
  isPoll,
  isSend,
  splitIntoBatches,
  trustSuccessful,
} from "./kafka/operations.ts";

const CHECK = "maelstrom-crash";
/**
 * The limit for the sum of all logs' highest offsets. Maelstrom allocates memory
 * for every offset up to a log's highest, even unused ones, so it needs gigabytes
 * at this limit.
 */
const MAX_TOTAL_OFFSETS = 1e9;

/**
 * Checks that generated ids are comparable, since Maelstrom computes their minimum
 * and maximum.
 */
export function checkIdsComparable(
  history: readonly HistoryEntry[],
): Finding[] {
  return toFindings(
    CHECK,
    findIncomparableIds(history),
    "the ids are comparable",
  );
}

/** Compares each id with the least and greatest so far. Returns at most one problem. */
function findIncomparableIds(history: readonly HistoryEntry[]): Problem[] {
  const [first, ...others] = history.filter(({ status }) => status === "ok");
  if (first === undefined) return [];
  let least = first;
  let greatest = first;
  for (const entry of others) {
    const orderVsLeast = compareLikeClojure(entry.result, least.result);
    if (orderVsLeast === undefined) {
      return [incomparableIdsProblem([least, entry])];
    }
    const orderVsGreatest = compareLikeClojure(entry.result, greatest.result);
    if (orderVsGreatest === undefined) {
      return [incomparableIdsProblem([greatest, entry])];
    }
    if (orderVsLeast < 0) least = entry;
    if (orderVsGreatest > 0) greatest = entry;
  }
  return [];
}

function incomparableIdsProblem(entries: readonly HistoryEntry[]): Problem {
  const ids = entries.map(({ result }) => canonical(result)).join(" and ");
  const text =
    `Maelstrom's checker crashes because it can't compare the ids ${ids}: use only strings or only numbers`;
  return problem("malformed-result", entries, text);
}

/**
 * Compares JSON values like Clojure's `compare`. Returns `undefined` where Clojure
 * throws: for objects, and for values of different types other than `null`.
 */
function compareLikeClojure(a: unknown, b: unknown): number | undefined {
  if (a === null) return b === null ? 0 : -1;
  if (b === null) return 1;
  if (Array.isArray(a) && Array.isArray(b)) return compareLists(a, b);
  const left = toScalar(a);
  const right = toScalar(b);
  if (left === undefined || right === undefined) return undefined;
  if (typeof left !== typeof right) return undefined;
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

/** Compares by length first, and then item by item. */
function compareLists(
  a: readonly unknown[],
  b: readonly unknown[],
): number | undefined {
  if (a.length !== b.length) return a.length - b.length;
  for (const [i, item] of a.entries()) {
    const order = compareLikeClojure(item, b[i]);
    // An incomparable pair (`undefined`) makes the lists incomparable, too.
    if (order !== 0) return order;
  }
  return 0;
}

/**
 * Converts any numeric value to a `number`, and passes strings and booleans
 * through. Returns `undefined` for objects and lists.
 */
function toScalar(value: unknown): string | number | boolean | undefined {
  if (typeof value === "string" || typeof value === "boolean") return value;
  return isJsonNumber(value) ? Number(value) : undefined;
}

/** Checks that the offsets of all logs fit into Maelstrom's memory. */
export function checkOffsetsSmall(history: readonly HistoryEntry[]): Finding[] {
  return toFindings(CHECK, findHugeOffset(history), "the offsets are small");
}

/** Reports the send, if any, with which the logs reach {@linkcode MAX_TOTAL_OFFSETS}. */
function findHugeOffset(history: readonly HistoryEntry[]): Problem[] {
  const highestByLog = new Map<string, number>();
  let total = 0;
  for (const send of trustSuccessful(history).filter(isSend)) {
    const previousHighest = highestByLog.get(send.key) ?? 0;
    const highest = Math.max(previousHighest, Number(send.result));
    highestByLog.set(send.key, highest);
    total += highest - previousHighest;
    if (total >= MAX_TOTAL_OFFSETS) {
      const text =
        `Maelstrom's checker runs out of memory on offsets as large as ${send.result}: count each log's offsets from 0`;
      return [problem("malformed-result", [send], text)];
    }
  }
  return [];
}

/**
 * Checks that each log in the polls' results has a message in at least one of them.
 * Maelstrom's checker crashes otherwise.
 */
export function checkPolledLogsNonEmpty(
  history: readonly HistoryEntry[],
): Finding[] {
  return toFindings(
    CHECK,
    findEmptyLog(history),
    "each polled log has a message",
  );
}

function findEmptyLog(history: readonly HistoryEntry[]): Problem[] {
  const batches = trustSuccessful(history).filter(isPoll)
    .flatMap(splitIntoBatches);
  const nonEmptyLogs = new Set<string>();
  for (const { key, records } of batches) {
    if (records.length > 0) nonEmptyLogs.add(key);
  }
  const empty = batches.find(({ key }) => !nonEmptyLogs.has(key));
  if (empty === undefined) return [];
  const key = canonical(empty.key);
  const text =
    `Maelstrom's checker crashes because polls returned the key ${key}, but never with a message: leave out keys without messages`;
  return [problem("malformed-result", [empty.poll], text)];
}
