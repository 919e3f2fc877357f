/**
 * The checker for counters. A "final read" is sent at the end of a run, after the nodes
 * have recovered from all faults. A "process" is a node between two of its restarts.
 */
import { isSafeInteger } from "../../util/is_integer.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import { plural } from "../../util/plural.ts";
import { deltaOf, MAX_SUMS, possibleSums } from "./counter_sums.ts";
import {
  type Problem,
  problem,
  toFailures,
  toFindings,
  undecided,
} from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { confirmedByProcess, Incarnations, processOf } from "./incarnations.ts";
import {
  describeRead,
  finalReads,
  malformedRead,
  noFinalRead,
  possibleAdds,
  previousReads,
  type ReadOptions,
  refusedAdds,
  successfulReads,
} from "./reads.ts";
import { RunningTotals, ZERO_TOTALS } from "./running_totals.ts";

const CHECK = "counter";
/** A message lists up to this many possible sums, and otherwise gives their range. */
const MAX_LISTED_SUMS = 3;

/**
 * Checks a counter. Every `read` must return a value that is possible with the
 * additions (`add`) sent before. Every final read must return the sum of all
 * confirmed additions and any of those with an unknown outcome. With `inMemory`, a
 * crash may also lose confirmed additions, but all final reads must agree.
 *
 * Promise: Each final read returns the sum of the acknowledged additions.
 * Source: docs/reference/requests.md#g-counter
 *
 * Promise: In the simulator, each read returns a sum that was possible at its
 * time.
 * Source: docs/nodes/testing.md#checks
 *
 * @param history Operations `add`, whose value is the amount to add, and `read`.
 * @param options The guarantees that the counter gives for reads.
 */
export function checkCounter(
  history: readonly HistoryEntry[],
  options: ReadOptions = {},
): Finding[] {
  const checker = new ReadChecker(history, options);
  const problems = successfulReads(history).map((read) => checker.check(read))
    .filter((found) => found !== undefined);
  if (problems.length > 0) return toFailures(CHECK, problems);
  const hasTooManySums = checker.finalSums === undefined;
  if (hasTooManySums) {
    return [undecided(CHECK, `more than ${MAX_SUMS} sums are possible`)];
  }
  const finals = finalReads(history);
  if (!isNonEmpty(finals)) return noFinalRead(CHECK);
  const disagreements = options.inMemory ? findDisagreements(finals) : [];
  return toFindings(CHECK, disagreements, plural(finals.length, "final read"));
}

/** Checks individual reads against the rest of a history. */
class ReadChecker {
  /**
   * The values that a final read may return; `undefined` if there are too many
   * to list.
   */
  readonly finalSums: ReadonlySet<number> | undefined;
  /**
   * The lower bound for final reads of an in-memory, grow-only counter: the highest
   * value that a process which never crashed returned earlier, if any.
   */
  readonly #finalMinimum: number | undefined;
  /** The number of additions whose outcome is unknown. */
  readonly #uncertainCount: number;
  readonly #refusedAdds: readonly HistoryEntry[];
  /** Running totals of the additions that may have happened, by request time. */
  readonly #requestedTotals: RunningTotals;
  /**
   * Running totals of each process's confirmed additions. Empty unless `ownWrites`
   * is set.
   */
  readonly #confirmedTotalsByProcess = new Map<string, RunningTotals>();
  /**
   * Maps each read to the previous read from the same process. Set only if a
   * process's reads must never decrease.
   */
  readonly #previousReads?: ReadonlyMap<HistoryEntry, HistoryEntry>;

  constructor(
    history: readonly HistoryEntry[],
    { inMemory, ownWrites }: ReadOptions,
  ) {
    const adds = possibleAdds(history);
    const onlyGrows = adds.every((add) => deltaOf(add) >= 0);
    const incarnations = inMemory ? new Incarnations(history) : undefined;
    this.finalSums = possibleSums(adds, incarnations);
    this.#uncertainCount = adds.filter((add) => add.status === "info").length;
    this.#refusedAdds = refusedAdds(history);
    this.#requestedTotals = new RunningTotals(adds, "invokedAt");
    if (onlyGrows && incarnations) {
      this.#finalMinimum = highestSurvivingRead(history, incarnations);
    }
    if (ownWrites) {
      for (const [process, ownAdds] of confirmedByProcess(adds)) {
        this.#confirmedTotalsByProcess.set(
          process,
          new RunningTotals(ownAdds, "completedAt"),
        );
      }
      if (onlyGrows) this.#previousReads = previousReads(history);
    }
  }

  /** Returns the first problem with a successful read, if any. */
  check(read: HistoryEntry): Problem | undefined {
    const { result } = read;
    if (!isSafeInteger(result)) {
      const isHuge = typeof result === "bigint" || Number.isInteger(result);
      return malformedRead(read, isHuge ? "a possible sum" : "an integer");
    }
    const previous = this.#previousReads?.get(read);
    if (previous && result < Number(previous.result)) {
      const fact =
        `${read.node} had returned ${previous.result} in operation ${previous.index}`;
      const expected = [previous.result];
      return contradictionProblem(
        "stale-read",
        [read, previous],
        fact,
        expected,
      );
    }
    // If there are too many sums to list, even a final read only has its range checked.
    return read.final && this.finalSums
      ? this.#checkFinal(read, result, this.finalSums)
      : this.#checkRange(read, result);
  }

  #checkFinal(
    read: HistoryEntry,
    result: number,
    sums: ReadonlySet<number>,
  ): Problem | undefined {
    if (!sums.has(result)) {
      let fact = `the sum of all additions is ${describeSums(sums, result)}`;
      if (sums.size > 1 && this.#uncertainCount > 0) {
        const additions = plural(this.#uncertainCount, "addition");
        fact += `, as ${additions} may or may not have happened`;
      }
      const { least, greatest } = findRange(sums);
      return contradictionProblem("wrong-sum", [read], fact, [least, greatest]);
    }
    const minimum = this.#finalMinimum;
    if (minimum === undefined || result >= minimum) return undefined;
    const fact = `${minimum} was returned before`;
    return contradictionProblem("stale-read", [read], fact, [minimum]);
  }

  /**
   * Checks that a result lies between the least and the greatest sum that was
   * possible while the read was in flight.
   */
  #checkRange(read: HistoryEntry, result: number): Problem | undefined {
    // An addition that ties with the read is concurrent with it. The read may include
    // it (hence "inclusive"), but need not (hence "exclusive").
    const requested = this.#requestedTotals.until(
      read.completedAt,
      "inclusive",
    );
    const ownTotals = this.#confirmedTotalsByProcess.get(processOf(read));
    const required = ownTotals?.until(read.invokedAt, "exclusive") ??
      ZERO_TOTALS;
    // The sum is lowest if all requested decreases have taken effect, but only those
    // increases that this process has confirmed. The opposite gives the highest sum.
    const least = requested.negative + required.positive;
    const greatest = requested.positive + required.negative;
    if (result >= least && result <= greatest) return undefined;
    let fact = `the sum was between ${least} and ${greatest} at that time`;
    if (this.#refusedAdds.some((add) => add.invokedAt < read.completedAt)) {
      fact += ", without the additions that were refused";
    }
    return contradictionProblem("wrong-sum", [read], fact, [least, greatest]);
  }
}

/** Creates the problem that a read, the first of `entries`, contradicts a fact. */
function contradictionProblem(
  kind: "stale-read" | "wrong-sum",
  entries: NonEmpty<HistoryEntry>,
  fact: string,
  expected: readonly unknown[],
): Problem {
  const [read] = entries;
  const text = `${describeRead(read)} returned ${read.result}, but ${fact}`;
  return problem(kind, entries, text, { values: [read.result, ...expected] });
}

/** Finds the final reads that differ from the first one. */
function findDisagreements(
  [first, ...others]: NonEmpty<HistoryEntry>,
): Problem[] {
  return others.filter(({ result }) => result !== first.result).map((read) => {
    const text =
      `${read.node}'s final read returned ${read.result}, but ${first.node}'s ${first.result}`;
    const values = [read.result, first.result];
    return problem("disagreement", [read, first], text, { values });
  });
}

function findRange(
  sums: ReadonlySet<number>,
): { least: number; greatest: number } {
  let least = Infinity;
  let greatest = -Infinity;
  for (const sum of sums) {
    least = Math.min(least, sum);
    greatest = Math.max(greatest, sum);
  }
  return { least, greatest };
}

/** Describes the possible sums, to explain why `result` is not among them. */
function describeSums(sums: ReadonlySet<number>, result: number): string {
  if (sums.size <= MAX_LISTED_SUMS) return [...sums].join(" or ");
  const { least, greatest } = findRange(sums);
  const gap = result > least && result < greatest
    ? `, and never ${result}`
    : "";
  return `between ${least} and ${greatest}${gap}`;
}

/**
 * Returns the highest value that a process which never crashed returned before the
 * final reads, or `undefined` if there was no such read.
 */
function highestSurvivingRead(
  history: readonly HistoryEntry[],
  incarnations: Incarnations,
): number | undefined {
  let highest: number | undefined;
  for (const read of successfulReads(history)) {
    if (read.final || !incarnations.processSurvived(read)) continue;
    const { result } = read;
    if (!isSafeInteger(result)) continue;
    highest = highest === undefined ? result : Math.max(highest, result);
  }
  return highest;
}
