/** The checker for sets. */
import { canonical } from "../../util/canonical.ts";
import { plural } from "../../util/plural.ts";
import type { FindingKind } from "./facts.ts";
import {
  finding,
  MAX_LISTED,
  type Problem,
  problem,
  valueOf,
  valuesOf,
} from "./finding.ts";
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
import { ShownElementsByNode } from "./shown_elements.ts";

/**
 * Checks a grow-only set. A `read` may return only elements that clients have
 * added before (`add`). It may repeat an element only if clients have added it
 * several times. Every final read must return all confirmed elements.
 *
 * @param history Operations `add` and `read`.
 * @param options Further requirements for reads.
 */
export function checkSet(
  history: readonly HistoryEntry[],
  options: ReadOptions = {},
): Finding[] {
  const adds = addsOf(history);
  const refused = refusedAdds(history);
  const triedAt = new Map<string, number>();
  const times = new Map<string, number>();
  const added = new Set<string>();
  for (const { value, status, invokedAt } of adds) {
    const element = canonical(value);
    triedAt.set(element, Math.min(invokedAt, triedAt.get(element) ?? Infinity));
    times.set(element, 1 + (times.get(element) ?? 0));
    if (status === "ok") added.add(element);
  }
  if (options.inMemory) removeLost(added, history);
  // With `ownWrites`, a read must include what its process has confirmed before.
  const confirmed = confirmedByProcess(options.ownWrites ? adds : []);
  const readBefore = previousReads(history, options);
  const problems: Problem[] = [];
  const shown = new ShownElementsByNode();
  /** By node: the completion of its last read, if all elements were sent before. */
  const soundAt = new Map<string, number>();
  for (const { read, name } of readsOf(history)) {
    const { result, final, node, completedAt } = read;
    if (!Array.isArray(result)) {
      problems.push(malformedRead(read, name, "a list"));
      continue;
    }
    const report = (
      kind: FindingKind,
      fact: string,
      values: unknown[],
      ...others: HistoryEntry[]
    ) => {
      const text = `${name} ${fact}`;
      problems.push(problem(kind, [read, ...others], text, { values }));
    };
    const { elements: set, added: fresh, removed, previous } = shown.next(read);
    const repeated = result.length > set.size
      ? repeatedElement(result.map(canonical), times)
      : undefined;
    if (repeated !== undefined) {
      const fact = `contains ${repeated} more than once`;
      report("duplicate", fact, valuesOf(repeated));
    }
    const isUnsent = (element: string) =>
      !(triedAt.get(element)! <= completedAt);
    const isSound = (soundAt.get(node) ?? Infinity) <= completedAt;
    if ((isSound ? fresh : [...set.keys()]).some(isUnsent)) {
      soundAt.delete(node);
      for (const element of new Set(result.map(canonical))) {
        if (!isUnsent(element)) continue;
        const refusal = refused.find(({ value }) =>
          canonical(value) === element
        );
        const why = triedAt.has(element)
          ? "which no client sent before"
          : refusal === undefined
          ? "which no client sent"
          : `which ${refusal.node} had refused with error ${refusal.error}`;
        const fact = `contains ${element}, ${why}`;
        report("unsent-value", fact, valuesOf(element));
      }
    } else soundAt.set(node, completedAt);
    const lost = final ? [...added].filter((one) => !set.has(one)) : [];
    if (lost.length > 0) {
      const fact = `is missing ${lost.length} of ${
        plural(added.size, "element")
      }: ${lost.slice(0, MAX_LISTED).join(", ")}${
        lost.length > MAX_LISTED ? ", …" : ""
      }`;
      report("missing-values", fact, lost.map(valueOf));
      continue;
    }
    const own = confirmed.get(processOf(read))?.find((add) =>
      add.completedAt < read.invokedAt && !set.has(canonical(add.value))
    );
    if (own !== undefined) {
      const fact = `is missing ${
        canonical(own.value)
      }, which ${node} had confirmed in operation ${own.index}`;
      report("stale-read", fact, [own.value], own);
      continue;
    }
    const before = readBefore(read);
    if (before === previous && removed.length === 0) continue;
    const had = before && Array.isArray(before.result) ? before.result : [];
    const gone = had.map(canonical).find((one) => !set.has(one));
    if (gone !== undefined) {
      const fact =
        `is missing ${gone}, which ${node} had returned in operation ${
          before!.index
        }`;
      report("stale-read", fact, valuesOf(gone), before!);
    }
  }
  if (problems.length > 0) return finding("set", problems, "");
  const finals = finalReads(history);
  if (finals.length === 0) return noFinalRead("set");
  const text = `every final read has all ${added.size} confirmed elements`;
  return finding("set", options.inMemory ? differences(finals) : [], text);
}

/** Finds an element that occurs more often than clients have sent it. */
function repeatedElement(
  elements: readonly string[],
  times: ReadonlyMap<string, number>,
): string | undefined {
  const counts = new Map<string, number>();
  return elements.find((element) => {
    const count = 1 + (counts.get(element) ?? 0);
    counts.set(element, count);
    return count > Math.max(1, times.get(element) ?? 0);
  });
}

/** Compares the final reads with the first one. The first operation of a problem lacks its value. */
function differences(finals: readonly HistoryEntry[]): Problem[] {
  const lack = (has: HistoryEntry, lacks: HistoryEntry) => {
    const element = difference(has.result, lacks.result);
    if (element === undefined) return [];
    const text =
      `${has.node}'s final read contains ${element}, but ${lacks.node}'s doesn't`;
    return [
      problem("disagreement", [lacks, has], text, {
        values: valuesOf(element),
      }),
    ];
  };
  return finals.flatMap((
    read,
  ) => [...lack(read, finals[0]!), ...lack(finals[0]!, read)]);
}

/** Finds an element of the first set that the second one lacks. */
function difference(a: unknown, b: unknown): string | undefined {
  const others = new Set((b as unknown[]).map(canonical));
  return (a as unknown[]).map(canonical).find((one) => !others.has(one));
}

/** Removes the elements that no surviving process is known to have received. */
function removeLost(
  added: Set<string>,
  history: readonly HistoryEntry[],
): void {
  const incarnations = new Incarnations(history);
  const known = new Set<string>();
  const shown = new ShownElementsByNode();
  for (const entry of history) {
    if (entry.status !== "ok" || !incarnations.isLast(entry)) continue;
    if (entry.f === "add") known.add(canonical(entry.value));
    else if (Array.isArray(entry.result)) {
      for (const element of shown.next(entry).added) known.add(element);
    }
  }
  for (const element of added) {
    if (!known.has(element)) added.delete(element);
  }
}
