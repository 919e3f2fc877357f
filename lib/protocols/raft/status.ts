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

/** The state of a replica's Raft. */
export interface RaftState {
  member: Member;
  /** The id of its cluster, if that has one. */
  cluster?: string | undefined;
  /** The initial configuration. Earlier versions lack it, and the next two fields. */
  founders?: readonly Member[];
  /** Its latest configuration, and the end of its log. */
  log?: { members: readonly Member[]; lastTerm: number; lastIndex: number };
  hasJournal?: boolean;
  /** Whether its log has a command or a snapshot. Earlier versions lack it. */
  hasData?: boolean;
  /** Whether its latest configuration contains it. */
  isMember: boolean;
  role: Role;
  term: number;
  leader?: Member | undefined;
  commitIndex: number;
}

/** The body of a `raft_status`. A replica sends it after each change, and regularly. */
export interface ReplicaStatus {
  /** Absent until the replica has a cluster. */
  raft?: RaftState | undefined;
  /** The reason why it has no cluster yet. */
  waiting?: string | undefined;
  /** The reason why it can't take part with its data. */
  refusal?: string | undefined;
  /** The journal's error, while it fails. */
  journalError?: string | undefined;
  pendingRpcs: number;
}
