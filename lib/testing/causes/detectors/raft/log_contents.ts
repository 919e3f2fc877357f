/** Says which entries a leader's log has, including those that it never sends. */
import type { Entry } from "./events.ts";
import type { LeaderLog } from "./leader_logs.ts";
import type { LogFacts } from "./log_facts.ts";
import {
  commandOf,
  isSameEntry,
  listLosses,
  type Loss,
} from "./lost_entries.ts";

/**
 * Returns a leader's entry at an index, if the messages show it. Below an
 * inherited entry, a log is that of the leader which created the entry.
 */
export function findEntry(
  log: LeaderLog,
  index: number,
  facts: LogFacts,
): Entry | undefined {
  const shown = log.entries.get(index);
  if (shown) return shown;
  const inherited = log.appends.find(({ previous }) =>
    previous.index > index && previous.term < log.term
  )?.previous;
  for (const creator of facts.logs) {
    if (creator.term !== inherited?.term) continue;
    const entry = findEntry(creator, index, facts);
    if (entry) return entry;
  }
  return undefined;
}

/** Whether the messages show that a leader has an entry. */
export function holds(log: LeaderLog, entry: Entry, facts: LogFacts): boolean {
  const own = findEntry(log, entry.index, facts);
  return own !== undefined && isCopy(own, entry, facts);
}

/** Whether two entries are the same. Two leaders of one term create different entries with the same position. */
export function isCopy(a: Entry, b: Entry, { splitTerms }: LogFacts): boolean {
  if (a.index !== b.index) return false;
  return splitTerms.has(a.term)
    ? commandOf(a) === commandOf(b)
    : isSameEntry(a, b);
}

/**
 * Returns the losses of an entry, and of the entries that follow it in a log. A
 * leader may commit an entry that it never sends, by committing a later one.
 */
export function listLossesFrom(entry: Entry, facts: LogFacts): Loss[] {
  const holders = new Set(facts.logs.filter((log) => holds(log, entry, facts)));
  return listLosses(
    facts,
    ({ index }, log) => index >= entry.index && holders.has(log),
  );
}
