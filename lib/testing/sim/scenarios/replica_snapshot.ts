/**
 * The state of a Raft replica in a simulation's snapshot. This module imports
 * only types, so that the playground's page can use it without loading Raft.
 */
import type { Entry } from "../../../protocols/raft/messages.ts";
import type { Role } from "../../../protocols/raft/raft.ts";

/** The state of a replica in a simulation's snapshot. */
export interface ReplicaSnapshot {
  /** Its role. */
  role: Role;
  /** Its current term. */
  term: number;
  /** The index of the last committed entry. */
  commitIndex: number;
  /** The index of the last entry. */
  lastIndex: number;
  /** The index of the last entry that the log's snapshot replaces. */
  snapshotIndex: number;
  /** The last entries of the log, at most {@linkcode MAX_SNAPSHOT_ENTRIES}. */
  entries: { index: number; entry: Entry }[];
  /**
   * The time until it starts an election, and the whole timeout, in ms on its
   * clock. Absent for a leader.
   */
  election?: { leftMs: number; ofMs: number };
  /** The node that it has voted for in its term. */
  votedFor?: string;
  /** The number of votes that it has got in its current election. Present for candidates. */
  votes?: number;
  /** A leader's view of the other logs: the next entry to send, and the last one that matches. */
  followers?: { node: string; nextIndex: number; matchIndex: number }[];
}

/** The maximum number of entries in a {@linkcode ReplicaSnapshot}. */
export const MAX_SNAPSHOT_ENTRIES = 24;
