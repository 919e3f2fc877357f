/** The messages between a replica and the launcher of its process, such as `gyre up`. */
import type { Member } from "./messages.ts";
import type { Role } from "./raft.ts";

/** The launcher's id in these messages. */
export const LAUNCHER = "gyre-launcher";

/** The body of a `raft_launch`: the launcher's answer to the first `raft_status`. */
export interface Launch {
  /** Whether the user wants an empty cluster. */
  isNew: boolean;
  /** The workload's name, if the launcher knows it. */
  workload?: string | undefined;
}

/** A log's last configuration, and the position of its last entry. */
export interface LogSummary {
  members: readonly Member[];
  lastTerm: number;
  lastIndex: number;
}

/** A summary of a replica's Raft state. */
export interface RaftState {
  member: Member;
  /**
   * The cluster's id. A cluster has none if it was founded under Maelstrom, or if its
   * journals name no founders.
   */
  cluster?: string | undefined;
  /** The initial configuration. */
  founders: readonly Member[];
  log: LogSummary;
  hasJournal: boolean;
  /** Whether the log contains a command or a snapshot. */
  hasData: boolean;
  /** Whether `member` is in the latest configuration. */
  isMember: boolean;
  role: Role;
  term: number;
  leader?: Member | undefined;
  commitIndex: number;
}

/** The body of a `raft_status`, which a replica sends on changes and periodically. */
export interface ReplicaStatus {
  /** Absent until the replica has joined a cluster, and while its journal is failing. */
  raft?: RaftState | undefined;
  /** Explains why the replica has not joined a cluster yet. */
  waiting?: string | undefined;
  /**
   * Explains that the replica's data belongs to a different cluster from the
   * majority's.
   */
  refusal?: string | undefined;
  /** The latest error message, while the journal is failing. */
  journalError?: string | undefined;
  /** The number of RPCs in flight. */
  pendingRpcs: number;
}
