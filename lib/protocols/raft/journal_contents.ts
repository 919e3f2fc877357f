/** Reads a journal without changing it. */
import { clusterIdOf, clusterNameOf } from "./identity.ts";
import { type Journal, MemoryJournal } from "./journal.ts";
import { memberOf } from "./messages.ts";
import type { RaftState } from "./status.ts";
import { RaftStorage, readOwner } from "./storage.ts";

/**
 * Opens a copy of a node's journal, because opening the original would write to it.
 *
 * @throws {Error} The journal is corrupt, or belongs to another node.
 */
export function openJournalCopy(
  lines: readonly string[],
  nodeId: string,
  nodeIds: readonly string[],
): RaftStorage {
  const copy = new MemoryJournal();
  for (const line of lines) copy.append(line);
  // The incarnation and the founders matter only if the journal is empty.
  const placeholderMember = memberOf(nodeId, "");
  return new RaftStorage(copy, placeholderMember, [], nodeIds);
}

/**
 * Returns the state that a node would start with; `undefined` if the node has not
 * joined a cluster.
 */
export function toRaftState(
  { id: member, founders, stored }: RaftStorage,
): RaftState | undefined {
  if (founders.length === 0) return undefined;
  const { members, lastTerm, lastIndex, snapshot, hasData } = stored.log;
  return {
    member,
    founders,
    cluster: clusterIdOf(founders),
    hasJournal: true,
    hasData,
    log: { members, lastTerm, lastIndex },
    isMember: members.includes(member),
    role: "follower",
    term: stored.currentTerm,
    // The commit index isn't stored, but a snapshot covers only committed entries.
    commitIndex: snapshot.index,
  };
}

/** The cluster of a journal, and the last index of its log. */
export interface JournalSummary {
  /** The cluster's name, as shown to operators. */
  cluster: string;
  lastIndex: number;
}

/**
 * Summarizes a journal, whichever node owns it. Returns `undefined` if the journal
 * is empty or unreadable, or its node has not joined a cluster.
 */
export function summarizeJournal(
  journal: Journal,
): JournalSummary | undefined {
  try {
    const lines = journal.read();
    const owner = readOwner(lines);
    if (owner === undefined) return undefined;
    const { nodeId, nodeIds } = owner;
    const { founders, stored } = openJournalCopy(lines, nodeId, nodeIds);
    if (founders.length === 0) return undefined;
    const cluster = clusterNameOf(clusterIdOf(founders));
    return { cluster, lastIndex: stored.log.lastIndex };
  } catch { // the journal is unreadable or corrupt
    return undefined;
  }
}
