/** The checker for sets. */
import { canonical } from "../../util/canonical.ts";
import { groupBy } from "../../util/group_by.ts";
import { plural } from "../../util/plural.ts";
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
import { type ShownElements, ShownElementsByNode } from "./shown_elements.ts";

/** The additions that may have happened, by their element as canonical JSON. */
type Sent = ReadonlyMap<string, readonly HistoryEntry[]>;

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
  const sent = groupBy(adds, ({ value }) => canonical(value));
  const ok = adds.filter(({ status }) => status === "ok");
  const added = new Set(ok.map(({ value }) => canonical(value)));
  if (options.inMemory) removeLost(added, history);
  // With `ownWrites`, a read must include what its process has confirmed before.
  const confirmed = confirmedByProcess(options.ownWrites ? adds : []);
  const readsBefore = previousReads(history, options);
  const unsentElements = unsentFinder(sent, refusedAdds(history));
  const shownByNode = new ShownElementsByNode();
  const problems = readsOf(history).flatMap(({ read, name }) => {
    if (!Array.isArray(read.result)) return malformedRead(read, name, "a list");
    const shown = shownByNode.next(read);
    const missing = lostElements(read, shown, added) ??
      missingOwnElement(read, shown, confirmed.get(processOf(read))) ??
      forgottenElement(read, shown, readsBefore.get(read));
    // Their texts continue the read's name.
    return [
      repeatedElement(read, shown, sent),
      ...unsentElements(read, shown),
      missing,
    ].flatMap((one) => one ? { ...one, text: `${name} ${one.text}` } : []);
  });
  if (problems.length > 0) return finding("set", problems, "");
  const finals = finalReads(history);
  if (finals.length === 0) return noFinalRead("set");
  const text = `every final read has all ${added.size} confirmed elements`;
  return finding("set", options.inMemory ? differences(finals) : [], text);
}

function elementsOf({ result }: HistoryEntry): string[] {
  return Array.isArray(result) ? result.map(canonical) : [];
}

/** Finds an element that occurs more often than clients have sent it. One that nobody sent is a problem of its own. */
function repeatedElement(
  read: HistoryEntry,
  { elements }: ShownElements,
  sent: Sent,
): Problem | undefined {
  if ((read.result as unknown[]).length === elements.size) return undefined;
  const counts = new Map<string, number>();
  const repeated = elementsOf(read).find((element) => {
    const count = 1 + (counts.get(element) ?? 0);
    counts.set(element, count);
    return count > (sent.get(element)?.length ?? Infinity);
  });
  if (repeated === undefined) return undefined;
  const text = `contains ${repeated} more than once`;
  return problem("duplicate", [read], text, { values: valuesOf(repeated) });
}

/** Returns a function that finds the elements that no client had sent before a read. It must get all reads in turn. */
function unsentFinder(
  sent: Sent,
  refused: readonly HistoryEntry[],
): (read: HistoryEntry, shown: ShownElements) => Problem[] {
  /** By node: the completion of its last read, if all elements were sent before. */
  const soundAt = new Map<string, number>();
  return (read, { elements, added }) => {
    const { node, completedAt } = read;
    const isUnsent = (element: string) =>
      !sent.get(element)?.some(({ invokedAt }) => invokedAt <= completedAt);
    const isSound = (soundAt.get(node) ?? Infinity) <= completedAt;
    if (!(isSound ? added : [...elements]).some(isUnsent)) {
      soundAt.set(node, completedAt);
      return [];
    }
    soundAt.delete(node);
    return [...new Set(elementsOf(read))].filter(isUnsent).map((element) => {
      const refusal = refused.find(({ value }) => canonical(value) === element);
      const why = sent.has(element)
        ? "no client sent before"
        : refusal === undefined
        ? "no client sent"
        : `${refusal.node} had refused with error ${refusal.error}`;
      const text = `contains ${element}, which ${why}`;
      const values = valuesOf(element);
      return problem("unsent-value", [read], text, { values });
    });
  };
}

/** Finds the confirmed elements that a final read lacks. */
function lostElements(
  read: HistoryEntry,
  { elements }: ShownElements,
  added: ReadonlySet<string>,
): Problem | undefined {
  const lost = read.final ? [...added].filter((one) => !elements.has(one)) : [];
  if (lost.length === 0) return undefined;
  const share = `${lost.length} of ${plural(added.size, "element")}`;
  const first = lost.slice(0, MAX_LISTED).join(", ");
  const more = lost.length > MAX_LISTED ? ", …" : "";
  const text = `is missing ${share}: ${first}${more}`;
  return problem("missing-values", [read], text, { values: lost.map(valueOf) });
}

/** Finds an element that a read lacks, although its process had confirmed it. */
function missingOwnElement(
  read: HistoryEntry,
  { elements }: ShownElements,
  confirmed: readonly HistoryEntry[] = [],
): Problem | undefined {
  const own = confirmed.find(({ completedAt, value }) =>
    completedAt < read.invokedAt && !elements.has(canonical(value))
  );
  if (own === undefined) return undefined;
  const element = canonical(own.value);
  const text =
    `is missing ${element}, which ${read.node} had confirmed in operation ${own.index}`;
  return problem("stale-read", [read, own], text, { values: [own.value] });
}

/** Finds an element that a read lacks, although its process had returned it. */
function forgottenElement(
  read: HistoryEntry,
  { elements, previous, removed }: ShownElements,
  before: HistoryEntry | undefined,
): Problem | undefined {
  if (!before || before === previous && removed.length === 0) return undefined;
  const gone = elementsOf(before).find((one) => !elements.has(one));
  if (gone === undefined) return undefined;
  const text =
    `is missing ${gone}, which ${read.node} had returned in operation ${before.index}`;
  const values = valuesOf(gone);
  return problem("stale-read", [read, before], text, { values });
}

/** Compares the final reads with the first one. The first operation of a problem lacks its value. */
function differences(finals: readonly HistoryEntry[]): Problem[] {
  const lack = (has: HistoryEntry, lacks: HistoryEntry) => {
    const others = new Set(elementsOf(lacks));
    const element = elementsOf(has).find((one) => !others.has(one));
    if (element === undefined) return [];
    const text =
      `${has.node}'s final read contains ${element}, but ${lacks.node}'s doesn't`;
    const values = valuesOf(element);
    return [problem("disagreement", [lacks, has], text, { values })];
  };
  const first = finals[0]!;
  return finals.flatMap((read) => [...lack(read, first), ...lack(first, read)]);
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
