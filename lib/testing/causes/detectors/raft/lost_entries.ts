/** Checks that no leader lacks a committed entry, and that no node replaces one. */
import { canonical } from "../../../../util/canonical.ts";
import { getOrInsert } from "../../../../util/get_or_insert.ts";
import type { TracedMessage } from "../../messages/message.ts";
import type { LostEntry } from "../cause.ts";
import type { Acceptance, Append, Entry } from "./events.ts";
import type { LeaderLog, ShownEntry } from "./leader_logs.ts";
import type { LogFacts } from "./log_facts.ts";

/** An entry, and the first append in which a leader has called it committed. */
export interface Commit {
  entry: Entry;
  log: LeaderLog;
  append: Append;
}

/** A committed entry that a node has lost. */
export interface Loss extends Pick<LostEntry, "kind" | "proof"> {
  commit: Commit;
  /** The append of the leader that lacks the entry. */
  append: Append;
  /** That leader's log, unless `proof` is a follower's reply. */
  log?: LeaderLog;
}

/** The commits of the leaders up to some term. */
interface Commits {
  byIndex: Map<number, Commit>;
  highest: Commit | undefined;
}

/** Returns the message with which a loss is complete. An old leader may commit late. */
export function lastMessageOf({ proof, commit }: Loss): TracedMessage {
  return proof.m > commit.append.message.m ? proof : commit.append.message;
}

/**
 * Returns the losses of committed entries, in the order in which they are complete.
 *
 * @param isWatched Selects the entries of a leader whose commits count.
 */
export function listLosses(
  { logs, commitOffset, events }: LogFacts,
  isWatched: (entry: Entry, log: LeaderLog) => boolean = () => true,
): Loss[] {
  const commits: Commits = { byIndex: new Map(), highest: undefined };
  const knowsEnds = logs.every(endsAsClaimed);
  const losses: Loss[] = [];
  for (const log of logs) {
    const conflicts = findConflicts(log, commits);
    const shortLog = knowsEnds ? findShortLog(log, commits) : [];
    for (const loss of [...shortLog, ...conflicts]) {
      if (isAfterCommitter(loss)) losses.push(loss);
    }
    const watched = [...log.entries.values()].filter((entry) =>
      isWatched(entry, log)
    );
    addCommits(commits, log, watched, commitOffset);
  }
  losses.push(...findOverwrite(events.acceptances, commits));
  return losses.sort((a, b) => lastMessageOf(a).m - lastMessageOf(b).m);
}

/** Terms may start again after a restart, so a lower term need not be an earlier one. */
function isAfterCommitter({ commit, append }: Loss): boolean {
  return commit.log.term < append.term &&
    commit.log.takeover.message.m < append.message.m;
}

function addCommits(
  commits: Commits,
  log: LeaderLog,
  watched: readonly Entry[],
  offset: number,
): void {
  const entries = watched.toSorted((a, b) => a.index - b.index);
  let next = 0;
  for (const append of log.appends) {
    const commitIndex = (append.commit ?? -Infinity) - offset;
    for (; next < entries.length; next++) {
      const entry = entries[next]!;
      if (entry.index > commitIndex) break;
      const create = () => ({ entry, log, append });
      const commit = getOrInsert(commits.byIndex, entry.index, create);
      const highestIndex = commits.highest?.entry.index ?? -Infinity;
      if (entry.index > highestIndex) commits.highest = commit;
    }
  }
}

/** Returns the entries that a leader had before its term. */
function listInherited({ entries, term }: LeaderLog): ShownEntry[] {
  return [...entries.values()].filter((entry) => entry.term < term);
}

/** Whether a leader's log was no longer than its request for votes said. */
function endsAsClaimed(log: LeaderLog): boolean {
  const lastIndex = log.candidacy?.lastIndex ?? Infinity;
  return listInherited(log).every(({ index }) => index <= lastIndex);
}

/** Finds a committed entry beyond the end of a new leader's log. */
function findShortLog(log: LeaderLog, { byIndex }: Commits): Loss[] {
  const { candidacy, takeover: append } = log;
  const lastIndex = candidacy?.lastIndex ?? Infinity;
  const beyond = [...byIndex.keys()].filter((index) => index > lastIndex);
  const commit = byIndex.get(beyond.reduce((a, b) => Math.min(a, b), Infinity));
  if (commit === undefined) return [];
  // The leader may have fetched the entry after its election.
  const own = log.entries.get(commit.entry.index);
  if (own && isSameEntry(own, commit.entry)) return [];
  return [{ kind: "lacks-entry", commit, append, log, proof: append.message }];
}

/** Finds the entries of a leader that rule out a committed one. */
function findConflicts(log: LeaderLog, { byIndex, highest }: Commits): Loss[] {
  return [...log.entries.values()].flatMap((entry): Loss[] => {
    const { append, index, term } = entry;
    const found = { append, log, proof: append.message };
    const commit = byIndex.get(index);
    if (commit) {
      if (isSameEntry(entry, commit.entry)) return [];
      const kind = entry.isSent ? "replaced-entry" : "lacks-entry";
      return [{ kind, commit, ...found }];
    }
    // The terms in a log never fall.
    const followsCommit = highest !== undefined && highest.entry.index < index;
    return followsCommit && term < highest.entry.term
      ? [{ kind: "lacks-entry", commit: highest, ...found }]
      : [];
  });
}

/** Finds the first follower that gives up a committed entry for that of an older leader. */
function findOverwrite(
  acceptances: readonly Acceptance[],
  { byIndex }: Commits,
): Loss[] {
  const heldByNode = new Map<string, Set<Commit>>();
  for (const { message: proof, append, term } of acceptances) {
    const held = getOrInsert(heldByNode, proof.src, () => new Set());
    // With a higher term, a success may only mean that the append was ignored.
    const isObeyed = (term ?? append.term) === append.term;
    for (const entry of append.entries) {
      const commit = byIndex.get(entry.index);
      if (commit === undefined) continue;
      if (isSameEntry(entry, commit.entry)) {
        if (append.term >= commit.log.term) held.add(commit);
      } else if (isObeyed && held.has(commit)) {
        return [{ kind: "replaced-entry", commit, append, proof }];
      }
    }
  }
  return [];
}

/** Some leaders give the entries that they inherit their own term. That loses no command. */
export function isSameEntry(a: Entry, b: Entry): boolean {
  return a.term === b.term || commandOf(a) === commandOf(b);
}

/** Returns an entry without its term, as canonical JSON. */
export function commandOf({ content, term }: Entry): string {
  const isTerm = (name: string, value: unknown) =>
    value === term && (Array.isArray(content) || /term/i.test(name));
  const fields = Object.entries(content ?? {});
  return canonical(fields.filter(([name, value]) => !isTerm(name, value)));
}
