/**
 * The state of a Raft replica in a simulation's snapshot. This module imports
 * only types, so that the playground's page can use it without loading Raft.
 */
import type { Entry } from "../../../protocols/raft/messages.ts";
import type { Role } from "../../../protocols/raft/raft.ts";

/** An entry of a Raft log, with its index in the log. */
export interface IndexedEntry {
  index: number;
  entry: Entry;
}

/** The state of a replica in a simulation's snapshot. */
export interface ReplicaSnapshot {
  /** The replica's role in its current term. */
  role: Role;
  /** The latest term that the replica has seen. */
  term: number;
  /** The index of the last committed entry. */
  commitIndex: number;
  /** The index of the last entry. */
  lastIndex: number;
  /** The index of the last entry that log compaction has discarded. */
  snapshotIndex: number;
  /** The last entries of the log, at most {@linkcode MAX_SNAPSHOT_ENTRIES}. */
  entries: IndexedEntry[];
  /**
   * The election timer on the replica's clock: `leftMs` remain out of a timeout
   * of `ofMs`. Absent for a leader.
   */
  election?: { leftMs: number; ofMs: number };
  /** The node that the replica voted for in the current term. */
  votedFor?: string;
  /**
   * The number of votes received in the current election. Only candidates and
   * pre-candidates have this field.
   */
  votes?: number;
  /**
   * A leader's replication progress for each follower: the next entry to send,
   * and the last entry known to match.
   */
  followers?: { node: string; nextIndex: number; matchIndex: number }[];
}

/** The maximum number of entries in a {@linkcode ReplicaSnapshot}. */
export const MAX_SNAPSHOT_ENTRIES = 24;
