/**
 * The messages between Raft members (figures 2 and 13 of the Raft paper). § refers
 * to sections of that paper, or of Ongaro's thesis where stated.
 */

/**
 * The id of a member: a server and its incarnation, such as "n1/k3x9". A server
 * that restarts without its state becomes a new member, because it has forgotten
 * its votes and the entries that it acknowledged.
 */
export type Member = string;

/**
 * Returns the id of a member.
 *
 * @param server The server's node id, such as "n1".
 * @param incarnation A name that no other incarnation of the server has.
 */
export function memberOf(server: string, incarnation: string): Member {
  // Unlike a template literal, `join` returns a flat string. V8's `JSON.stringify`
  // fails on deeply nested messages that contain a concatenated string.
  return [server, incarnation].join("/");
}

/** Returns the node id of a member's server. */
export function serverOf(member: Member): string {
  return member.slice(0, member.lastIndexOf("/"));
}

/**
 * A log entry: a command, a configuration (§4.1 of the thesis), or the no-op that
 * starts a term.
 */
export interface Entry {
  /** The term in which the entry was created. */
  readonly term: number;
  /** The command for the state machine. */
  readonly command?: unknown;
  /** The new configuration. It applies from this entry on, committed or not. */
  readonly members?: readonly Member[];
}

/** The state after applying all entries up to an index (§7). */
export interface Snapshot {
  /** The index of the last included entry; 0 for the initial, empty snapshot. */
  readonly index: number;
  /** The term of the last included entry. */
  readonly term: number;
  /** The configuration as of the last included entry. */
  readonly members: readonly Member[];
  /** The state of the state machine, as text. */
  readonly data: string;
}

/** Requests a vote (§5.2) or a pre-vote (§9.6 of the thesis). */
export interface RequestVote {
  type: "requestVote";
  /**
   * Whether this is a pre-vote, in which case `term` is the term of the planned
   * election.
   */
  preVote: boolean;
  /** Whether the election is part of a leadership transfer (§3.10 of the thesis). */
  transfer: boolean;
  lastLogIndex: number;
  lastLogTerm: number;
}

/** The reply to {@linkcode RequestVote}. */
export interface RequestVoteReply {
  type: "requestVoteReply";
  preVote: boolean;
  voteGranted: boolean;
}

/** Replicates entries (§5.3). Without entries it is a heartbeat. */
export interface AppendEntries {
  type: "appendEntries";
  prevLogIndex: number;
  prevLogTerm: number;
  entries: readonly Entry[];
  leaderCommit: number;
  /**
   * The number of the leader's latest heartbeat round for reads. The reply echoes
   * the number, which confirms that the sender was still leader when the round
   * began.
   */
  round: number;
}

/** The reply to {@linkcode AppendEntries}. */
export interface AppendEntriesReply {
  type: "appendEntriesReply";
  success: boolean;
  /** The index up to which the log is known to match the leader's. */
  matchIndex: number;
  /**
   * Echoes the request's `prevLogIndex`, so that the leader can ignore stale
   * rejections.
   */
  prevLogIndex: number;
  /**
   * After a failure: the first index of `conflictTerm`, or the index after the
   * end of the log.
   */
  conflictIndex: number;
  /** After a failure: the term at `prevLogIndex`; 0 if there is no entry. */
  conflictTerm: number;
  /** Echoes the request's `round`. */
  round: number;
}

/** Sends a chunk of a snapshot (§7). */
export interface InstallSnapshot {
  type: "installSnapshot";
  lastIncludedIndex: number;
  lastIncludedTerm: number;
  members: readonly Member[];
  /** The position of the chunk in the snapshot's data. */
  offset: number;
  data: string;
  /** Whether this is the last chunk. */
  done: boolean;
  /** See {@linkcode AppendEntries.round}. */
  round: number;
}

/** The reply to {@linkcode InstallSnapshot}. */
export interface InstallSnapshotReply {
  type: "installSnapshotReply";
  lastIncludedIndex: number;
  /** The length of the data received so far. */
  offset: number;
  /**
   * The index up to which the log matches the leader's: at least
   * `lastIncludedIndex` once the snapshot is installed.
   */
  matchIndex: number;
  /** Echoes the request's `round`. */
  round: number;
}

/** Tells a member to start an election at once (§3.10 of the thesis). */
export interface TimeoutNow {
  type: "timeoutNow";
}

/** The content of a message, without sender, receiver and term. */
export type Payload =
  | RequestVote
  | RequestVoteReply
  | AppendEntries
  | AppendEntriesReply
  | InstallSnapshot
  | InstallSnapshotReply
  | TimeoutNow;

/** All message types. */
export const MESSAGE_TYPES: readonly Payload["type"][] = [
  "requestVote",
  "requestVoteReply",
  "appendEntries",
  "appendEntriesReply",
  "installSnapshot",
  "installSnapshotReply",
  "timeoutNow",
];

/** A message from one member to another. */
export type RaftMessage = Payload & {
  from: Member;
  to: Member;
  /**
   * The sender's term. Pre-vote requests and grants carry the planned
   * election's term.
   */
  term: number;
  /** The id of the sender's cluster, if it has one. */
  cluster?: string | undefined;
};
