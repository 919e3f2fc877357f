/**
 * The checker for sets. It compares elements by their canonical JSON. A "final read"
 * is sent at the end of a run, after the nodes have recovered from all faults. A
 * "process" is a node between two of its restarts.
 */
import { canonical } from "../../util/canonical.ts";
import { groupBy } from "../../util/group_by.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import { plural } from "../../util/plural.ts";
import type { FindingKind } from "./facts.ts";
import {
  MAX_LISTED,
  parseCanonical,
  type Problem,
  problem,
  toFailures,
  toFindings,
} from "./finding.ts";
import type { Finding, HistoryEntry } from "./history.ts";
import { confirmedByProcess, Incarnations, processOf } from "./incarnations.ts";
import {
  hasListResult,
  type ReadDiff,
  ReadDiffer,
  type SetRead,
} from "./read_differ.ts";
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

const CHECK = "set";

/**
 * Checks a grow-only set. A `read` may return only elements that clients have
 * added before (`add`). It may repeat an element only if clients have added it
 * several times. Every final read must return all confirmed elements.
 *
 * With `inMemory`, an element may be lost if every process that confirmed or
 * returned it has crashed, but the final reads must agree.
 *
 * Promise: Each final read has every acknowledged element.
 * Source: docs/reference/requests.md#g-set
 *
 * Promise: In the simulator, each read returns only what the additions so far
 * could have produced.
 * Source: docs/nodes/testing.md#checks
 *
 * @param history The `add` and `read` operations.
 * @param options Further requirements for reads.
 */
export function checkSet(
  history: readonly HistoryEntry[],
  options: ReadOptions = {},
): Finding[] {
  const required = findRequiredElements(history, options);
  const checker = new ReadChecker(history, required, options);
  const problems = successfulReads(history).flatMap((read) =>
    checker.check(read)
  );
  if (problems.length > 0) return toFailures(CHECK, problems);
  const finals = finalReads(history);
  if (!isNonEmpty(finals)) return noFinalRead(CHECK);
  // A crash excuses a lost element only if all nodes have lost it.
  const disagreements = options.inMemory ? findDisagreements(finals) : [];
  const passText =
    `every final read has all ${required.length} confirmed elements`;
  return toFindings(CHECK, disagreements, passText);
}

/** Returns the elements that every final read must contain. */
function findRequiredElements(
  history: readonly HistoryEntry[],
  { inMemory }: ReadOptions,
): string[] {
  const adds = possibleAdds(history).filter(({ status }) => status === "ok");
  const confirmed = [...new Set(adds.map(({ value }) => canonical(value)))];
  if (!inMemory) return confirmed;
  const surviving = findSurvivingElements(history);
  return confirmed.filter((element) => surviving.has(element));
}

/** Returns the elements that a process which never crashed has confirmed or returned. */
function findSurvivingElements(history: readonly HistoryEntry[]): Set<string> {
  const incarnations = new Incarnations(history);
  const surviving = new Set<string>();
  const differ = new ReadDiffer();
  for (const entry of history) {
    if (entry.status !== "ok" || !incarnations.processSurvived(entry)) continue;
    if (entry.f === "add") surviving.add(canonical(entry.value));
    else if (hasListResult(entry)) {
      for (const element of differ.advance(entry).added) surviving.add(element);
    }
  }
  return surviving;
}

/** The earlier operations with which the `ownWrites` option compares a read. */
interface OwnWritesIndex {
  confirmedByProcess: ReadonlyMap<string, HistoryEntry[]>;
  previousReads: ReadonlyMap<HistoryEntry, HistoryEntry>;
}

/**
 * Checks individual reads against the rest of a history. It remembers the last read
 * checked for each node, to avoid rechecking unchanged elements.
 */
class ReadChecker {
  readonly #requiredElements: readonly string[];
  /** The additions that may have happened, by element. */
  readonly #addsByElement: ReadonlyMap<string, HistoryEntry[]>;
  readonly #refusedAddsByElement: ReadonlyMap<string, NonEmpty<HistoryEntry>>;
  readonly #ownWrites: OwnWritesIndex | undefined;
  readonly #differ = new ReadDiffer();
  /** The reads checked so far that contain an element which no client had sent. */
  readonly #readsWithUnsent = new Set<HistoryEntry>();

  constructor(
    history: readonly HistoryEntry[],
    required: readonly string[],
    { ownWrites }: ReadOptions,
  ) {
    const adds = possibleAdds(history);
    this.#requiredElements = required;
    this.#addsByElement = groupByElement(adds);
    this.#refusedAddsByElement = groupByElement(refusedAdds(history));
    if (ownWrites) {
      this.#ownWrites = {
        confirmedByProcess: confirmedByProcess(adds),
        previousReads: previousReads(history),
      };
    }
  }

  check(read: HistoryEntry): Problem[] {
    if (!hasListResult(read)) return [malformedRead(read, "a list")];
    const diff = this.#differ.advance(read);
    const repeated = this.#findRepeated(read, diff);
    const unsent = this.#findUnsent(read, diff);
    if (unsent.length > 0) this.#readsWithUnsent.add(read);
    // One absent element can fail all three checks, so report only the first failure.
    const missing = this.#findLost(read, diff) ??
      this.#findMissingOwnWrite(read, diff) ?? this.#findForgotten(read, diff);
    return [repeated, ...unsent, missing].filter((found) =>
      found !== undefined
    );
  }

  /**
   * Finds an element that occurs in the read more often than clients added it.
   * Elements that were never added are left to `#findUnsent`.
   */
  #findRepeated(read: SetRead, { elements }: ReadDiff): Problem | undefined {
    const isEachElementUnique = read.result.length === elements.size;
    if (isEachElementUnique) return undefined;
    const counts = new Map<string, number>();
    for (const element of listElements(read)) {
      const count = 1 + (counts.get(element) ?? 0);
      counts.set(element, count);
      const adds = this.#addsByElement.get(element);
      if (adds === undefined || count <= adds.length) continue;
      const text = `contains ${element} more than once`;
      return readProblem("duplicate", [read], text, [parseCanonical(element)]);
    }
    return undefined;
  }

  /** Finds the elements that no client had sent by the end of the read. */
  #findUnsent(
    read: SetRead,
    { elements, added, previous }: ReadDiff,
  ): Problem[] {
    const isUnsent = (element: string) =>
      !this.#wasSentBy(read.completedAt, element);
    // Fast path: if the node's previous read passed this check and ended no later
    // than this read, only the new elements need checking.
    const previousReadPassed = previous !== undefined &&
      previous.completedAt <= read.completedAt &&
      !this.#readsWithUnsent.has(previous);
    const candidates = previousReadPassed ? added : [...elements];
    if (!candidates.some(isUnsent)) return [];

    // Report the elements in the order in which this read returned them.
    const distinctElements = [...new Set(listElements(read))];
    return distinctElements.filter(isUnsent).map((element) => {
      const text = `contains ${element}, which ${this.#explainUnsent(element)}`;
      const values = [parseCanonical(element)];
      return readProblem("unsent-value", [read], text, values);
    });
  }

  #wasSentBy(timeMs: number, element: string): boolean {
    const adds = this.#addsByElement.get(element);
    return adds !== undefined &&
      adds.some(({ invokedAt }) => invokedAt <= timeMs);
  }

  #explainUnsent(element: string): string {
    if (this.#addsByElement.has(element)) return "no client sent before";
    const add = this.#refusedAddsByElement.get(element)?.[0];
    if (add === undefined) return "no client sent";
    return `${add.node} had refused with error ${add.error}`;
  }

  /** Finds the required elements that a final read lacks. */
  #findLost(read: SetRead, { elements }: ReadDiff): Problem | undefined {
    if (!read.final) return undefined;
    const lost = this.#requiredElements.filter((element) =>
      !elements.has(element)
    );
    if (lost.length === 0) return undefined;
    const total = plural(this.#requiredElements.length, "element");
    const examples = lost.slice(0, MAX_LISTED).join(", ");
    const more = lost.length > MAX_LISTED ? ", …" : "";
    const text = `is missing ${lost.length} of ${total}: ${examples}${more}`;
    return readProblem(
      "missing-values",
      [read],
      text,
      lost.map(parseCanonical),
    );
  }

  /** Finds an element that a read lacks, although its process had confirmed it. */
  #findMissingOwnWrite(
    read: SetRead,
    { elements }: ReadDiff,
  ): Problem | undefined {
    const confirmed = this.#ownWrites?.confirmedByProcess.get(processOf(read));
    const add = confirmed?.find((ownAdd) => {
      const precedesRead = ownAdd.completedAt < read.invokedAt;
      return precedesRead && !elements.has(canonical(ownAdd.value));
    });
    if (add === undefined) return undefined;
    const element = canonical(add.value);
    const text =
      `is missing ${element}, which ${read.node} had confirmed in operation ${add.index}`;
    return readProblem("stale-read", [read, add], text, [add.value]);
  }

  /** Finds an element that a read lacks, although its process had returned it. */
  #findForgotten(
    read: SetRead,
    { elements, previous: lastChecked, removed }: ReadDiff,
  ): Problem | undefined {
    const earlierRead = this.#ownWrites?.previousReads.get(read);
    if (earlierRead === undefined) return undefined;
    // The diff is against the node's last checked read, which may be a concurrent or
    // final one. Only if that is `earlierRead` can the diff replace the search.
    if (earlierRead === lastChecked && removed.length === 0) return undefined;
    const forgotten = listElements(earlierRead).find((element) =>
      !elements.has(element)
    );
    if (forgotten === undefined) return undefined;
    const text =
      `is missing ${forgotten}, which ${read.node} had returned in operation ${earlierRead.index}`;
    const values = [parseCanonical(forgotten)];
    return readProblem("stale-read", [read, earlierRead], text, values);
  }
}

function groupByElement(
  adds: readonly HistoryEntry[],
): Map<string, NonEmpty<HistoryEntry>> {
  return groupBy(adds, ({ value }) => canonical(value));
}

/** Returns a read's elements as canonical JSON, or none if its result is malformed. */
function listElements(read: HistoryEntry): string[] {
  return hasListResult(read) ? read.result.map(canonical) : [];
}

/**
 * Creates a problem for a read, the first of `entries`. `text` continues a
 * sentence that starts with the read's name.
 */
function readProblem(
  kind: FindingKind,
  entries: NonEmpty<HistoryEntry>,
  text: string,
  values: readonly unknown[],
): Problem {
  const subject = describeRead(entries[0]);
  return problem(kind, entries, `${subject} ${text}`, { values });
}

/** Compares the final reads with the first one, in both directions. */
function findDisagreements(
  [first, ...others]: NonEmpty<HistoryEntry>,
): Problem[] {
  return others
    .flatMap((read) => [findExtra(read, first), findExtra(first, read)])
    .filter((found) => found !== undefined);
}

/** Finds an element that is in the final read `read`, but not in `other`. */
function findExtra(
  read: HistoryEntry,
  other: HistoryEntry,
): Problem | undefined {
  const inOther = new Set(listElements(other));
  const extra = listElements(read).find((element) => !inOther.has(element));
  if (extra === undefined) return undefined;
  const text =
    `${read.node}'s final read contains ${extra}, but ${other.node}'s doesn't`;
  const values = [parseCanonical(extra)];
  // The read that lacks the element counts as the wrong one, so it comes first.
  return problem("disagreement", [other, read], text, { values });
}
