/** Finds correct results on which Maelstrom's own checkers crash. */
import { canonical } from "../../util/canonical.ts";
import { WholeFloat } from "../../util/whole_float.ts";
import { finding, type Problem, problem } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";

const CHECK = "maelstrom-crash";
/** Maelstrom needs memory for each offset up to a log's highest, used or not. This many take gigabytes. */
const MAX_OFFSETS = 1e9;

/** Checks that Maelstrom can find the least and the greatest id. */
export function checkIdsComparable(
  history: readonly HistoryEntry[],
): Finding[] {
  return finding(CHECK, incomparable(history), "the ids are comparable");
}

function incomparable(history: readonly HistoryEntry[]): Problem[] {
  const [first, ...others] = history.filter(({ status }) => status === "ok");
  let [least, greatest] = [first!, first!];
  for (const entry of others) {
    const toLeast = compare(entry.result, least.result);
    const toGreatest = compare(entry.result, greatest.result);
    if (Number.isNaN(toLeast + toGreatest)) {
      const pair = [Number.isNaN(toLeast) ? least : greatest, entry];
      const ids = pair.map(({ result }) => canonical(result)).join(" and ");
      const text =
        `Maelstrom's checker crashes because it can't compare the ids ${ids}: use only strings or only numbers`;
      return [problem("malformed-result", pair, text)];
    }
    if (toLeast < 0) least = entry;
    if (toGreatest > 0) greatest = entry;
  }
  return [];
}

/** Compares JSON values as Clojure does. Returns `NaN` for objects, and for values of different types. */
function compare(a: unknown, b: unknown): number {
  if (a === null || b === null) return Number(a !== null) - Number(b !== null);
  if (Array.isArray(a) && Array.isArray(b)) {
    if (a.length !== b.length) return a.length - b.length;
    return a.map((item, i) => compare(item, b[i]))
      .find((order) => order !== 0) ?? 0;
  }
  const [x, y] = [a, b].map((value) =>
    typeof value === "bigint" || value instanceof WholeFloat
      ? Number(value)
      : value
  ) as [number, number];
  if (typeof x !== typeof y || typeof x === "object") return NaN;
  return Number(x > y) - Number(x < y);
}

/** Checks that the offsets of all logs fit into Maelstrom's memory. */
export function checkOffsetsSmall(history: readonly HistoryEntry[]): Finding[] {
  const ends = new Map<unknown, number>();
  let sum = 0;
  const send = history.find(({ f, status, key, result }) => {
    if (f !== "send" || status !== "ok") return false;
    const before = ends.get(key) ?? 0;
    const end = Math.max(before, Number(result));
    ends.set(key, end);
    sum += end - before;
    return sum >= MAX_OFFSETS;
  });
  const problems = send === undefined ? [] : [
    problem(
      "malformed-result",
      [send],
      `Maelstrom's checker runs out of memory on offsets as large as ${send.result}: count each log's offsets from 0`,
    ),
  ];
  return finding(CHECK, problems, "the offsets are small");
}

/** Checks that each log which a poll returns has a message in some poll. */
export function checkLogsFilled(history: readonly HistoryEntry[]): Finding[] {
  /** By log: the first poll that returned it without a message. */
  const empty = new Map<string, HistoryEntry>();
  const filled = new Set<string>();
  for (const poll of history) {
    if (poll.f !== "poll" || poll.status !== "ok") continue;
    const logs = Object.entries(
      poll.result as Record<string, unknown[] | null>,
    );
    for (const [key, messages] of logs) {
      if (messages?.length) filled.add(key);
      else if (!empty.has(key)) empty.set(key, poll);
    }
  }
  const problems = [...empty].filter(([key]) => !filled.has(key)).slice(0, 1)
    .map(([key, poll]) =>
      problem(
        "malformed-result",
        [poll],
        `Maelstrom's checker crashes because polls returned the key ${
          canonical(key)
        }, but never with a message: leave out keys without messages`,
      )
    );
  return finding(CHECK, problems, "each polled log has a message");
}
