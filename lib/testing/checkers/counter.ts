/** The checker for counters. */
import { groupBy } from "../../util/group_by.ts";
import { plural } from "../../util/plural.ts";
import type { FindingKind } from "./facts.ts";
import { finding, type Problem, problem, undecided } from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { confirmedByProcess, Incarnations, processOf } from "./incarnations.ts";
import {
  addsOf,
  finalReads,
  malformedRead,
  noFinalRead,
  previousReads,
  type ReadOptions,
  readsOf,
  refusedAdds,
} from "./reads.ts";

/** The maximum number of possible sums. */
const MAX_SUMS = 100_000;
/** The maximum number of additions to combine two sets of sums. */
const MAX_STEPS = 10_000_000;
/** The maximum range of the sums of a crashed process. */
const MAX_SPAN = 1_000_000;

/**
 * Checks a counter. Every `read` must return a value that is possible with the
 * additions (`add`) sent before. Every final read must return the sum of all
 * confirmed additions and any of the unconfirmed ones.
 *
 * @param history Operations `add`, whose value is the difference, and `read`.
 * @param options Further requirements for reads.
 */
export function checkCounter(
  history: readonly HistoryEntry[],
  options: ReadOptions = {},
): Finding[] {
  const adds = addsOf(history);
  const refused = refusedAdds(history);
  const sent = new RunningSums(adds, ({ invokedAt }) => invokedAt);
  const ownOf = confirmedSums(adds, options);
  const incarnations = options.inMemory ? new Incarnations(history) : undefined;
  const sums = possibleSums(adds, incarnations);
  const onlyGrows = adds.every(({ value }) => value as number >= 0);
  const minimum = onlyGrows ? finalMinimum(history, incarnations) : -Infinity;
  const readsBefore = previousReads(history, options);
  const unknown = adds.filter(({ status }) => status === "info").length;
  const reason = unknown === 0
    ? ""
    : `, as ${plural(unknown, "addition")} may or may not have happened`;
  const problems: Problem[] = [];
  for (const { read, name } of readsOf(history)) {
    const { result, final, completedAt } = read;
    if (!Number.isSafeInteger(result)) {
      const isHuge = typeof result === "bigint" || Number.isInteger(result);
      const expected = isHuge ? "a possible sum" : "an integer";
      problems.push(malformedRead(read, name, expected));
      continue;
    }
    /** Reports this read, with the values that its result contradicts. */
    const report = (
      kind: FindingKind,
      fact: string,
      expected: unknown[],
      ...others: HistoryEntry[]
    ) => {
      const text = `${name} returned ${result}, but ${fact}`;
      const values = [result, ...expected];
      problems.push(problem(kind, [read, ...others], text, { values }));
    };
    const last = onlyGrows ? readsBefore.get(read) : undefined;
    if (last !== undefined && (result as number) < (last.result as number)) {
      const fact =
        `${read.node} had returned ${last.result} in operation ${last.index}`;
      report("stale-read", fact, [last.result], last);
      continue;
    }
    if (final && sums !== undefined) {
      if (!sums.has(result as number)) {
        const fact = `the sum of all additions is ${
          sumsOf(sums, result as number)
        }${sums.size > 1 ? reason : ""}`;
        report("wrong-sum", fact, rangeOf(sums));
      } else if (!(result as number >= minimum)) {
        report("stale-read", `${minimum} was returned before`, [minimum]);
      }
      continue;
    }
    const possible = sent.until(completedAt);
    const own = ownOf(read);
    const least = possible.down + own.up;
    const most = possible.up + own.down;
    if (result as number >= least && result as number <= most) continue;
    const isRefused = refused.some(({ invokedAt }) => invokedAt < completedAt);
    const fact = `the sum was between ${least} and ${most} at that time${
      isRefused ? ", without the additions that were refused" : ""
    }`;
    report("wrong-sum", fact, [least, most]);
  }
  if (problems.length > 0) return finding("counter", problems, "");
  if (sums === undefined) {
    const text = `more than ${MAX_SUMS} sums are possible`;
    return [undecided("counter", text)];
  }
  const [first, ...others] = finalReads(history);
  if (first === undefined) return noFinalRead("counter");
  for (const read of incarnations ? others : []) {
    if (read.result === first.result) continue;
    const text =
      `${read.node}'s final read returned ${read.result}, but ${first.node}'s ${first.result}`;
    const values = [read.result, first.result];
    problems.push(problem("disagreement", [read, first], text, { values }));
  }
  return finding("counter", problems, plural(1 + others.length, "final read"));
}

/** Sums of positive and of negative differences. */
interface Sums {
  up: number;
  down: number;
}

/** The sums of additions up to any time. */
class RunningSums {
  readonly #times: Float64Array;
  readonly #sums: Sums[] = [{ up: 0, down: 0 }];

  constructor(
    adds: readonly HistoryEntry[],
    timeOf: (add: HistoryEntry) => number,
  ) {
    const sorted = [...adds].sort((a, b) => timeOf(a) < timeOf(b) ? -1 : 1);
    this.#times = Float64Array.from(sorted, timeOf);
    for (const { value } of sorted) {
      const { up, down } = this.#sums.at(-1)!;
      const delta = value as number;
      this.#sums.push({
        up: up + Math.max(0, delta),
        down: down + Math.min(0, delta),
      });
    }
  }

  /** The sums of all additions until a time, with those at that time unless `isBefore`. */
  until(time: number, isBefore = false): Sums {
    let [from, to] = [0, this.#times.length];
    while (from < to) {
      const middle = (from + to) >>> 1;
      const at = this.#times[middle]!;
      if (at < time || (at === time && !isBefore)) from = middle + 1;
      else to = middle;
    }
    return this.#sums[from]!;
  }
}

/**
 * Returns a function that sums the additions a read must include with
 * `ownWrites`: those that the same process confirmed before.
 */
function confirmedSums(
  adds: readonly HistoryEntry[],
  { ownWrites = false }: ReadOptions,
): (read: HistoryEntry) => Sums {
  const sums = new Map(
    [...confirmedByProcess(ownWrites ? adds : [])].map(([place, own]) => [
      place,
      new RunningSums(own, ({ completedAt }) => completedAt),
    ]),
  );
  return (read) =>
    sums.get(processOf(read))?.until(read.invokedAt, true) ??
      { up: 0, down: 0 };
}

function rangeOf(sums: ReadonlySet<number>): [least: number, most: number] {
  const sorted = Float64Array.from(sums).sort();
  return [sorted[0]!, sorted.at(-1)!];
}

/** Describes the possible sums. `result` is not one of them. */
function sumsOf(sums: ReadonlySet<number>, result: number): string {
  if (sums.size <= 3) return [...sums].join(" or ");
  const [least, most] = rangeOf(sums);
  const gap = result > least && result < most ? `, and never ${result}` : "";
  return `between ${least} and ${most}${gap}`;
}

/**
 * Returns all sums that the additions may lead to, or `undefined` if there are too
 * many. With `inMemory`, a crashed process contributes the sum that it had at any
 * one time.
 */
function possibleSums(
  adds: readonly HistoryEntry[],
  incarnations: Incarnations | undefined,
): Set<number> | undefined {
  const isCrashed = (add: HistoryEntry) =>
    incarnations && !incarnations.isLast(add);
  const crashed = adds.filter((add) => isCrashed(add) && add.incarnation);
  const sure = (add: HistoryEntry) => add.status === "ok" && !isCrashed(add);
  const others = adds.filter((add) => !crashed.includes(add));
  const parts = [
    subsetSums(others.filter(sure), others.filter((add) => !sure(add))),
    ...[...groupBy(crashed, processOf).values()].map(sumsUntilCrash),
  ];
  let sums = new Set([0]);
  for (const part of parts) {
    if (part === undefined || sums.size * part.size > MAX_STEPS) {
      return undefined;
    }
    const all = new Set<number>();
    for (const a of sums) for (const b of part) all.add(a + b);
    if (all.size > MAX_SUMS) return undefined;
    sums = all;
  }
  return sums;
}

/** Returns the sums of all certain additions and any of the possible ones. */
function subsetSums(
  sure: readonly HistoryEntry[],
  perhaps: readonly HistoryEntry[],
): Set<number> | undefined {
  const sum = sure.reduce((sum, { value }) => sum + (value as number), 0);
  let sums = new Set([sum]);
  for (const { value } of perhaps) {
    sums = new Set([...sums].flatMap((sum) => [sum, sum + (value as number)]));
    if (sums.size > MAX_SUMS) return undefined;
  }
  return sums;
}

/**
 * Returns the sums that a process may have had at any time before it crashed. Many
 * additions may have been in flight at many times, so a set of sums is a bit set:
 * bit `i` is the sum `least + i`.
 */
function sumsUntilCrash(
  adds: readonly HistoryEntry[],
): Set<number> | undefined {
  const deltas = adds.map(({ value }) => value as number);
  const total = (sign: number) =>
    deltas.reduce((sum, delta) => sum + Math.max(0, sign * delta), 0);
  const least = -total(-1);
  if (total(1) - least > MAX_SPAN) return undefined;
  let all = 1n << BigInt(-least); // nothing
  for (const at of momentsOf(adds)) {
    let sums = 1n;
    let sure = -least;
    adds.forEach(({ invokedAt, completedAt }, i) => {
      const delta = deltas[i]!;
      if (invokedAt > at) return;
      if (completedAt > at) sums |= sums << BigInt(Math.abs(delta));
      if (completedAt <= at || delta < 0) sure += delta;
    });
    all |= sums << BigInt(sure);
  }
  const bits = [...all.toString(2)].reverse();
  return new Set(
    bits.flatMap((bit, i) => bit === "1" ? [least + i] : []),
  );
}

/** Returns the times with the most additions in flight: the last invocation before each completion. */
function momentsOf(adds: readonly HistoryEntry[]): number[] {
  const events = adds.flatMap(({ invokedAt, completedAt }) => [
    { at: invokedAt, begins: 1 },
    { at: completedAt, begins: 0 },
  ]).sort((a, b) => a.at === b.at ? a.begins - b.begins : a.at - b.at);
  return events.filter(({ begins }, i) => begins && !events[i + 1]?.begins)
    .map(({ at }) => at);
}

/** Returns the minimum of the final value of a counter that only grows: the highest value that a surviving process returned. */
function finalMinimum(
  history: readonly HistoryEntry[],
  incarnations: Incarnations | undefined,
): number {
  const reads = history.filter((entry) =>
    entry.f === "read" && entry.status === "ok" && !entry.final &&
    incarnations?.isLast(entry)
  );
  return Math.max(-Infinity, ...reads.map(({ result }) => result as number));
}
