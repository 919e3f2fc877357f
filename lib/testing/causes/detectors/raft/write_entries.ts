/** Finds the entries that stand for a client's write. */
import { getOrInsert } from "../../../../util/get_or_insert.ts";
import { hasWrite } from "../../messages/has_write.ts";
import { isAtOrBefore } from "../../messages/timing.ts";
import type { Dispute } from "./disputes.ts";
import { type Entry, positionKey } from "./events.ts";
import type { LogFacts } from "./log_facts.ts";
import { commandOf } from "./lost_entries.ts";

/** An entry, and the time of the first append that contains it. */
export interface NewEntry {
  entry: Entry;
  sentMs: number;
}

/** Returns each entry of a run once, in the order of sending. */
export function listNewEntries({ events, splitTerms }: LogFacts): NewEntry[] {
  const firsts = new Map<string, NewEntry>();
  for (const { entries, message: { sentMs } } of events.appends) {
    for (const entry of entries) {
      const command = splitTerms.has(entry.term) ? commandOf(entry) : "";
      const key = `${positionKey(entry)} ${command}`;
      getOrInsert(firsts, key, () => ({ entry, sentMs }));
    }
  }
  return [...firsts.values()];
}

/**
 * Returns the entries that may be a write. If the nodes encode their commands,
 * these are all entries that appeared between its request and its confirmation.
 */
export function selectEntriesOf(
  { write, writer, witness }: Dispute,
  entries: readonly NewEntry[],
): Entry[] {
  const confirmedMs = Math.min(writer.completedAt, witness.completedAt);
  const isInTime = ({ sentMs }: NewEntry) => isAtOrBefore(sentMs, confirmedMs);
  const later = entries.filter(({ sentMs }) =>
    isAtOrBefore(writer.invokedAt, sentMs)
  );
  const recognized = later.filter(({ entry }) =>
    hasWrite(entry.content, write)
  );
  // A leader may confirm a write before it sends it. Further matches may be other writes of the same value.
  const matches = recognized.filter((one, i) => i === 0 || isInTime(one));
  const chosen = matches.length > 0 ? matches : later.filter(isInTime);
  return chosen.map(({ entry }) => entry);
}
