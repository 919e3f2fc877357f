/**
 * Reconstructs the log of each leader from its appends, including lost ones. A
 * leader only adds to its log, so all appends of one term describe the same log.
 */
import { getOrInsert } from "../../../../util/get_or_insert.ts";
import type { MessageTable } from "../../messages/table.ts";
import {
  type Append,
  type Candidacy,
  endOf,
  type Entry,
  positionKey,
  type RaftEvents,
  termKey,
} from "./events.ts";

/** An entry of a leader's log, and the first append that shows it. */
export interface ShownEntry extends Entry {
  append: Append;
  /** Whether the append contains the entry, and doesn't just name it as the previous one. */
  isSent: boolean;
}

/** The parts of a leader's log that its appends show in one term. */
export interface LeaderLog {
  node: string;
  term: number;
  takeover: Append;
  appends: Append[];
  entries: Map<number, ShownEntry>;
  /** The request with which the leader has won. */
  candidacy: Candidacy | undefined;
}

/** The logs of a run's leaders. */
export interface LeaderLogs {
  /** The logs by rising term. */
  logs: readonly LeaderLog[];
  /** The entries that any append contains, by `positionKey`. */
  sent: ReadonlyMap<string, Entry>;
  /** The amount to subtract from `Append.commit` to get an index that is certainly committed. */
  commitOffset: 0 | 1;
}

/**
 * Returns the leaders' logs, or `undefined` if one contradicts itself. Its
 * fields then mean something else than in the paper.
 */
export function readLeaderLogs(
  { appends, candidacies }: RaftEvents,
  table: MessageTable,
): LeaderLogs | undefined {
  const sent = new Map<string, Entry>();
  for (const { entries } of appends) {
    for (const entry of entries) sent.set(positionKey(entry), entry);
  }
  const logs = new Map<string, LeaderLog>();
  for (const append of appends) {
    const key = termKey(append.message.src, append.term);
    const log = getOrInsert(logs, key, () => createLog(append));
    // A node without a disk may lead the same term again, with another log.
    const sinceMs = log.takeover.message.sentMs;
    if (table.findCrash(log.node, sinceMs, append.message.sentMs)) continue;
    if (!addAppend(log, append, sent)) return undefined;
  }
  for (const candidacy of candidacies) {
    const log = logs.get(termKey(candidacy.message.src, candidacy.term));
    const isEarlier = log && candidacy.message.m < log.takeover.message.m;
    if (isEarlier) log.candidacy = candidacy;
  }
  return {
    logs: [...logs.values()].sort((a, b) => a.term - b.term),
    sent,
    commitOffset: commitsUnsentIndex(appends) ? 1 : 0,
  };
}

function createLog(takeover: Append): LeaderLog {
  return {
    node: takeover.message.src,
    term: takeover.term,
    takeover,
    appends: [],
    entries: new Map(),
    candidacy: undefined,
  };
}

/** Adds an append's entries to a log. Returns whether they fit those that it has. */
function addAppend(
  log: LeaderLog,
  append: Append,
  sent: ReadonlyMap<string, Entry>,
): boolean {
  log.appends.push(append);
  const add = (entry: Entry, isSent: boolean) => {
    const create = () => ({ ...entry, append, isSent });
    return getOrInsert(log.entries, entry.index, create).term === entry.term;
  };
  // The previous position may be a placeholder, such as the start of the log.
  const previous = sent.get(positionKey(append.previous));
  return (!previous || add(previous, false)) &&
    append.entries.every((entry) => add(entry, true));
}

/**
 * Whether a leader announces a commit index that no earlier append has reached.
 * Such a node counts indexes from 0, but its committed entries from 1.
 */
function commitsUnsentIndex(appends: readonly Append[]): boolean {
  let highest = -Infinity;
  for (const append of appends) {
    highest = Math.max(highest, append.previous.index);
    if (append.commit !== undefined && append.commit > highest) return true;
    highest = Math.max(highest, endOf(append));
  }
  return false;
}
