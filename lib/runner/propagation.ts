/** The time until the elements of a set have reached all nodes. */
import type { HistoryEntry } from "../checkers/history.ts";

/** The largest number of pairs of an element and a read that are looked at. */
const MAX_PAIRS = 1e9;

/**
 * The time from when an element was known to be added to the start of the last
 * read that lacked it, in ms; 0 if no read did. These are Jepsen's "stable
 * latencies": reads must be frequent for them to be exact.
 *
 * @param history Operations `add`, whose values are 0, 1, 2, …, and `read`.
 * @returns One latency for each acknowledged element; none if there are too many.
 */
export function stableLatencies(history: readonly HistoryEntry[]): number[] {
  const adds = history.filter((entry) =>
    entry.f === "add" && entry.status === "ok"
  );
  const reads = history.filter(({ f, status, result }) =>
    f === "read" && status === "ok" && Array.isArray(result)
  );
  if (adds.length * reads.length > MAX_PAIRS) return [];
  const values = Int32Array.from(adds, ({ value }) => value as number);
  const known = Float64Array.from(adds, ({ completedAt }) => completedAt);
  const lacking = new Float64Array(adds.length).fill(-Infinity);
  /** By element: the last read that contained it. */
  const containedIn = new Int32Array(
    1 + values.reduce((a, b) => Math.max(a, b), -1),
  ).fill(-1);
  reads.forEach(({ result, invokedAt, completedAt }, read) => {
    for (const element of result as unknown[]) {
      containedIn[element as number] = read;
    }
    for (let i = 0; i < values.length; i++) {
      if (containedIn[values[i]!] !== read) {
        lacking[i] = Math.max(lacking[i]!, invokedAt);
      } else known[i] = Math.min(known[i]!, completedAt);
    }
  });
  return adds.map((_, i) => Math.max(0, lacking[i]! - known[i]!));
}
