/**
 * Raft as a pure state machine. Its input is messages, ticks and proposals. Its
 * output is messages, entries to apply and reads to answer
 * ({@linkcode Raft.ready}). The caller supplies I/O, time and random numbers.
 *
 * The names and the order of the state follow figure 2 of "In Search of an
 * Understandable Consensus Algorithm" (Ongaro and Ousterhout, 2014). § refers to
 * its sections, or to those of the thesis ("Consensus: Bridging Theory and
 * Practice", Ongaro, 2014) where the comment says so. `README.md` explains the
 * differences.
 *
 * @module
 */
import { getOrInsert } from "../../util/get_or_insert.ts";
import { Log } from "./log.ts";
import {
  type AppendEntries,
  type AppendEntriesReply,
  type Entry,
  type InstallSnapshot,
  type InstallSnapshotReply,
  type Member,
  type Payload,
  type RaftMessage,
  type RequestVote,
  type RequestVoteReply,
  serverOf,
  type Snapshot,
} from "./messages.ts";
import { REPLICA_DEFAULTS } from "./options.ts";
import { Progress } from "./progress.ts";

/**
 * The role of a member (§5.1). A pre-candidate asks whether it would win an
 * election (§9.6 of the thesis).
 */
export type Role = "follower" | "preCandidate" | "candidate" | "leader";

/**
 * The persistent state of figure 2. A restarted member needs it to remain the
 * same member.
 */
export interface StoredState {
  /** The latest term that the member has seen. */
  readonly currentTerm: number;
  /** The candidate that the member voted for in `currentTerm`. */
  readonly votedFor: Member | undefined;
  readonly log: Log;
}

/** Options of a {@linkcode Raft}. */
export interface RaftOptions {
  /** This member's id. */
  id: Member;
  /**
   * The initial configuration: the same on all servers, including those that
   * join later.
   */
  members: readonly Member[];
  /**
   * Shortest election timeout, in ticks. Timeouts are random, from this to just
   * below twice this.
   */
  electionTicks: number;
  /** Time between heartbeats, in ticks. */
  heartbeatTicks: number;
  /** Returns a random number, at least 0 and below 1. */
  random: () => number;
  /** The persistent state of a restarted member. */
  stored?: StoredState | undefined;
  /**
   * Maximum size of the entries, or of the part of a snapshot, in one message, in
   * characters. A larger entry is sent alone.
   *
   * @default {16_384}
   */
  maxMessageSize?: number;
  /**
   * Maximum number of messages with entries in flight to one member.
   *
   * @default {16}
   */
  maxInFlight?: number;
  /**
   * Whether elections follow figure 2, without the additions of the thesis.
   *
   * @default {false}
   */
  plainElections?: boolean;
  /**
   * The minimum quorum for committing an entry or confirming a read. It can exceed
   * a majority of the members while some servers are missing from the
   * configuration.
   *
   * @default {1}
   */
  minCopies?: number;
}

/** The output of {@linkcode Raft.ready}. */
export interface Ready {
  /** A snapshot to restore before the entries are applied. */
  snapshot: Snapshot | undefined;
  /** The entries to apply, in order. */
  committed: { index: number; entry: Entry }[];
  /** The ids of the reads to answer after the entries are applied. */
  reads: number[];
  /** The messages to send. */
  messages: RaftMessage[];
}

/**
 * A read that waits until a quorum confirms that this member still led when
 * the read began (§8; §6.4 of the thesis).
 */
export interface PendingRead {
  readonly id: number;
  /**
   * The index that must be applied before the answer; `undefined` until the
   * round begins.
   */
  index: number | undefined;
  /** The round of heartbeats that must be confirmed; `Infinity` until it begins. */
  round: number;
}

/** A pre-vote, an ordinary election, or an election that the leader has requested. */
type CampaignKind = "preVote" | "election" | "transfer";

const DEFAULT_MAX_IN_FLIGHT = 16;
/** The maximum number of unconfirmed heartbeat rounds for reads. */
const MAX_ROUNDS_IN_FLIGHT = 8;
/** The round of a read that has not joined a round yet. No reply can confirm it. */
const UNASSIGNED_ROUND = Infinity;
/** The term of a missing entry. Real entries have terms from 1. */
const NO_TERM = 0;

/** A member of a Raft cluster. */
export class Raft {
  readonly #options: Required<Omit<RaftOptions, "stored">>;
  // Persistent state in figure 2: see `stored`.
  #currentTerm = 0;
  #votedFor: Member | undefined;
  readonly #log: Log;
  // Volatile state.
  #role: Role = "follower";
  #leader: Member | undefined;
  #commitIndex = 0;
  #agreedIndex = 0;
  /** The highest commit index that this term's leader has sent. */
  #leaderCommit = 0;
  #lastApplied = 0;
  // The timeout and the three `Elapsed` fields count ticks.
  /** A leader reuses this timer to check periodically for an active majority. */
  #electionElapsed = 0;
  #electionTimeout = 0;
  #votes: Map<Member, boolean> = new Map();
  /** The last term in which this member gave way to another pre-candidate. */
  #gaveWayInTerm: number | undefined;
  /** Whether the leader requested this election. */
  #isTransfer = false;
  // Volatile state of leaders.
  #heartbeatElapsed = 0;
  #isHeartbeatDue = false;
  #progress: Map<Member, Progress> = new Map();
  /** The target of the leadership transfer in progress. */
  #transferee: Member | undefined;
  #transferElapsed = 0;
  #reads: PendingRead[] = [];
  #lastReadId = 0;
  /** The latest round of heartbeats that was started to confirm reads. */
  #round = 0;
  #confirmedRound = 0;
  // Output of the next `ready`.
  #outbox: RaftMessage[] = [];
  #snapshotToRestore: Snapshot | undefined;
  #confirmedReads: PendingRead[] = [];
  /** The reads that the previous `ready` returned. */
  #answeredReads: PendingRead[] = [];
  /** The chunks received so far of a snapshot from the leader. */
  #incomingSnapshot: { from: Member; index: number; data: string } | undefined;

  /** @param options The member's id, the initial configuration, timeouts and limits. */
  constructor(options: RaftOptions) {
    this.#options = {
      maxMessageSize: REPLICA_DEFAULTS.maxMessageSize,
      maxInFlight: DEFAULT_MAX_IN_FLIGHT,
      plainElections: false,
      minCopies: 1,
      ...options,
    };
    const { members, stored } = options;
    this.#log = stored?.log ?? new Log(members);
    if (stored) {
      this.#currentTerm = stored.currentTerm;
      this.#votedFor = stored.votedFor;
      const { snapshot } = stored.log;
      this.#commitIndex = snapshot.index;
      this.#lastApplied = snapshot.index;
      if (snapshot.index > 0) this.#snapshotToRestore = snapshot;
    }
    this.#resetElectionTimer();
  }

  /** This member's id. */
  get id(): Member {
    return this.#options.id;
  }

  /**
   * The persistent state. Store it before you process the output of
   * {@linkcode Raft.ready}.
   */
  get stored(): StoredState {
    return {
      currentTerm: this.#currentTerm,
      votedFor: this.#votedFor,
      log: this.#log,
    };
  }

  /** The latest term that this member has seen. */
  get currentTerm(): number {
    return this.#currentTerm;
  }

  /** The candidate that this member voted for in the current term. */
  get votedFor(): Member | undefined {
    return this.#votedFor;
  }

  /**
   * The replies in this member's latest election: whether each voter granted its
   * vote.
   */
  get votes(): ReadonlyMap<Member, boolean> {
    return this.#votes;
  }

  /** Whether this member gave way to another pre-candidate in the current term. */
  get hasGivenWay(): boolean {
    return this.#gaveWayInTerm === this.#currentTerm;
  }

  /** This member's current role. */
  get role(): Role {
    return this.#role;
  }

  /** This term's leader, if it is known. */
  get leader(): Member | undefined {
    return this.#leader;
  }

  /** The index of the last entry that is known to be committed. */
  get commitIndex(): number {
    return this.#commitIndex;
  }

  /**
   * The commit index without regard to `minCopies`. Membership changes use it, so
   * that a configuration with too few members can grow.
   */
  get agreedIndex(): number {
    return Math.max(this.#agreedIndex, this.#commitIndex);
  }

  /** The member's log. */
  get log(): Log {
    return this.#log;
  }

  /** The reads that wait for confirmation. */
  get reads(): readonly PendingRead[] {
    return this.#reads;
  }

  /** The reads that the last call of {@linkcode Raft.ready} returned. */
  get answeredReads(): readonly PendingRead[] {
    return this.#answeredReads;
  }

  /** The replication progress of the other members, if this is the leader. */
  get progress(): ReadonlyMap<Member, Readonly<Progress>> {
    return this.#progress;
  }

  /** The current randomized election timeout, in ticks. */
  get electionTimeoutTicks(): number {
    return this.#electionTimeout;
  }

  /**
   * The number of ticks until this member starts an election, unless it hears from
   * a leader.
   */
  get electionTicksLeft(): number {
    return Math.max(0, this.#electionTimeout - this.#electionElapsed);
  }

  /**
   * Starts an election at once, without a pre-vote, unless this member leads or is
   * outside the configuration. Used for the first election of a cluster.
   */
  campaign(): void {
    if (this.#role !== "leader" && this.#isMember) this.#campaign("election");
  }

  /** Advances the time by one tick. */
  tick(): void {
    const { plainElections, heartbeatTicks } = this.#options;
    this.#electionElapsed++;
    if (this.#role === "leader") return this.#tickLeader();
    if (this.#electionElapsed >= this.#electionTimeout) {
      if (!this.#isMember) return;
      return this.#campaign(plainElections ? "election" : "preVote");
    }
    // Requests for votes may get lost, so a candidate repeats them (§5.1).
    const isRepeatDue = this.#electionElapsed % heartbeatTicks === 0;
    if (this.#role !== "follower" && isRepeatDue) this.#requestVotes();
  }

  /**
   * Appends a command to the log, if this is the leader.
   *
   * @param command The command for the state machine.
   * @returns The index of the command's entry; `undefined` if this member
   * doesn't lead, or is handing over.
   */
  propose(command: unknown): number | undefined {
    if (this.#role !== "leader" || this.#transferee !== undefined) {
      return undefined;
    }
    return this.#append({ term: this.#currentTerm, command });
  }

  /**
   * Begins a linearizable read, if this is the leader. Answer it from the applied
   * state when {@linkcode Raft.ready} returns its id. A leader that steps down
   * drops its reads.
   *
   * @returns The read's id; `undefined` if this is not the leader.
   */
  read(): number | undefined {
    if (this.#role !== "leader") return undefined;
    const id = ++this.#lastReadId;
    this.#reads.push({ id, index: undefined, round: UNASSIGNED_ROUND });
    return id;
  }

  /**
   * Admits a server that has restarted without its state. Does nothing unless this
   * member is the leader. Each call takes the next possible step: remove the
   * server's earlier incarnation, send the log, add the new incarnation (§4 of the
   * thesis). Repeat the call until the server is a member.
   *
   * @param joiner The new incarnation.
   */
  admit(joiner: Member): void {
    const { members } = this.#log;
    if (!this.#mayChangeMembers || members.includes(joiner)) return;
    const isEarlierIncarnation = (member: Member) =>
      member !== joiner && serverOf(member) === serverOf(joiner);
    if (members.some(isEarlierIncarnation)) {
      return this.#changeMembers(
        members.filter((member) => !isEarlierIncarnation(member)),
      );
    }
    for (const member of this.#progress.keys()) {
      if (isEarlierIncarnation(member)) this.#progress.delete(member);
    }
    const progress = getOrInsert(
      this.#progress,
      joiner,
      () => new Progress(1, this.#options.maxInFlight),
    );
    // The joiner must catch up first (§4.2.1 of the thesis). The target starts at
    // `Infinity` and `agreedIndex` only grows, so the first call fixes the target.
    // A slow server might never reach a moving one.
    progress.catchUpIndex = Math.min(progress.catchUpIndex, this.agreedIndex);
    if (progress.matchIndex < progress.catchUpIndex) return;
    this.#changeMembers([...members, joiner]);
  }

  /**
   * Hands leadership over to another member (§3.10 of the thesis), if this is the
   * leader. It refuses commands until the other member leads, or until an election
   * timeout has passed. Repeated calls for the same member don't extend that time.
   *
   * @param to The next leader. This member's own id cancels a transfer.
   */
  transferLeadership(to: Member): void {
    if (this.#role !== "leader" || to === this.#transferee) return;
    if (!this.#log.members.includes(to)) return;
    this.#transferee = to === this.id ? undefined : to;
    this.#transferElapsed = 0;
    this.#handOverIfCaughtUp();
  }

  /**
   * Replaces applied entries with a snapshot.
   *
   * @param data The state of the state machine, as text.
   * @param keepCount The minimum number of applied entries to keep for lagging followers.
   */
  compact(data: string, keepCount: number): void {
    const index = this.#lastApplied;
    let neededCount = keepCount;
    for (const { active, snapshot } of this.#progress.values()) {
      // A member that is receiving a snapshot needs the entries after it.
      // Otherwise it would need another snapshot.
      if (active && snapshot) {
        neededCount = Math.max(neededCount, index - snapshot.index);
      }
    }
    const term = this.#log.knownTermAt(index);
    this.#log.compact(
      { index, term, members: this.#appliedMembers, data },
      neededCount,
    );
  }

  /**
   * Drains the pending output, and marks the returned entries as applied. A leader
   * also generates its replication messages here. Call this after each batch of
   * inputs.
   */
  ready(): Ready {
    if (this.#role === "leader") this.#sendToFollowers();
    const firstIndex = this.#lastApplied + 1;
    const entries = this.#log.slice(firstIndex, this.#commitIndex);
    const ready: Ready = {
      snapshot: this.#snapshotToRestore,
      committed: entries.map((entry, i) => ({ index: firstIndex + i, entry })),
      reads: this.#confirmedReads.map(({ id }) => id),
      messages: this.#outbox,
    };
    this.#lastApplied = this.#commitIndex;
    this.#snapshotToRestore = undefined;
    this.#answeredReads = this.#confirmedReads;
    this.#confirmedReads = [];
    this.#outbox = [];
    return ready;
  }

  /**
   * Handles a message.
   *
   * @param message A message to this member.
   */
  step(message: RaftMessage): void {
    if (message.term < this.#currentTerm) return this.#rejectStaleTerm(message); // §5.1
    if (message.term > this.#currentTerm) {
      if (this.#isDisruptive(message)) return;
      if (!hasProspectiveTerm(message)) this.#becomeFollower(message.term); // §5.1
    }
    switch (message.type) {
      case "requestVote":
        return this.#handleRequestVote(message);
      case "requestVoteReply":
        return this.#handleRequestVoteReply(message);
      case "appendEntries":
        return this.#handleAppendEntries(message);
      case "appendEntriesReply":
        return this.#handleAppendEntriesReply(message);
      case "installSnapshot":
        return this.#handleInstallSnapshot(message);
      case "installSnapshotReply":
        return this.#handleInstallSnapshotReply(message);
      case "timeoutNow":
        if (this.#isMember) this.#campaign("transfer");
    }
  }

  // ---- Elections (§5.2, §5.4.1) ----

  get #isMember(): boolean {
    return this.#log.members.includes(this.id);
  }

  /**
   * Whether a message is a vote request to ignore because the leader is still
   * active (§4.2.3 of the thesis).
   */
  #isDisruptive(message: RaftMessage): boolean {
    if (message.type !== "requestVote" || message.transfer) return false;
    return !this.#options.plainElections && this.#hasActiveLeader;
  }

  /** The term to send in vote requests. A pre-vote uses the next term. */
  get #campaignTerm(): number {
    return this.#role === "preCandidate"
      ? this.#currentTerm + 1
      : this.#currentTerm;
  }

  /** Whether this term's leader was active within the shortest election timeout. */
  get #hasActiveLeader(): boolean {
    return this.#leader !== undefined &&
      this.#electionElapsed < this.#options.electionTicks;
  }

  #resetElectionTimer(): void {
    const { electionTicks, random } = this.#options;
    this.#electionElapsed = 0;
    this.#electionTimeout = electionTicks +
      Math.floor(random() * electionTicks);
  }

  /** Whether a condition holds for a majority of the members. */
  #hasMajority(holds: (member: Member) => boolean): boolean {
    const { members } = this.#log;
    return 2 * members.filter(holds).length > members.length;
  }

  #becomeFollower(term: number, leader?: Member): void {
    if (term > this.#currentTerm) {
      this.#currentTerm = term;
      this.#votedFor = undefined;
      this.#leaderCommit = 0;
    }
    const wasLeader = this.#role === "leader";
    if (wasLeader) {
      this.#progress = new Map();
      this.#transferee = undefined;
      this.#reads = [];
      this.#confirmedReads = [];
    }
    this.#role = "follower";
    this.#leader = leader;
    // Without pre-votes, a new term alone must not reset the timer: a candidate that
    // can't win would keep delaying the viable candidates.
    const keepsTimer = this.#options.plainElections && !wasLeader &&
      leader === undefined;
    if (!keepsTimer) this.#resetElectionTimer();
  }

  /**
   * Follows this term's leader, and restarts the election timer. Does nothing if
   * `leaderCommit` has gone backwards: such a message was delayed, and doesn't
   * prove that the leader is still active.
   */
  #follow(leader: Member, leaderCommit = this.#leaderCommit): void {
    if (leaderCommit < this.#leaderCommit) return;
    if (this.#role !== "follower" || this.#leader !== leader) {
      this.#becomeFollower(this.#currentTerm, leader); // candidates step back (§5.2)
    }
    this.#leaderCommit = leaderCommit;
    this.#electionElapsed = 0;
  }

  /** Starts an election or a pre-vote. */
  #campaign(kind: CampaignKind): void {
    this.#resetElectionTimer();
    this.#leader = undefined;
    this.#votes = new Map([[this.id, true]]);
    this.#isTransfer = kind === "transfer";
    if (kind === "preVote") this.#role = "preCandidate";
    else {
      this.#role = "candidate";
      this.#currentTerm++;
      this.#leaderCommit = 0;
      this.#votedFor = this.id;
    }
    this.#requestVotes();
    this.#countVotes();
  }

  /** Requests the votes of all members that have not answered. */
  #requestVotes(): void {
    const preVote = this.#role === "preCandidate";
    const request: RequestVote = {
      type: "requestVote",
      preVote,
      transfer: this.#isTransfer,
      lastLogIndex: this.#log.lastIndex,
      lastLogTerm: this.#log.lastTerm,
    };
    const term = this.#campaignTerm;
    for (const member of this.#log.members) {
      if (!this.#votes.has(member)) this.#send(member, request, term);
    }
  }

  #handleRequestVote(message: RequestVote & RaftMessage): void {
    const { from, term, preVote, lastLogIndex, lastLogTerm } = message;
    const { lastIndex, lastTerm } = this.#log;
    const isUpToDate = lastLogTerm > lastTerm ||
      (lastLogTerm === lastTerm && lastLogIndex >= lastIndex); // §5.4.1
    const voteGranted = isUpToDate && this.#mayVoteFor(message);
    if (voteGranted && !preVote) {
      this.#votedFor = from;
      this.#electionElapsed = 0;
    }
    if (voteGranted) this.#considerGivingWay(from);
    const reply: RequestVoteReply = {
      type: "requestVoteReply",
      preVote,
      voteGranted,
    };
    this.#send(from, reply, voteGranted ? term : this.#currentTerm);
    if (preVote && !isUpToDate) this.#expireTimerIfLeaderless();
  }

  /**
   * Whether this member's vote is available to the sender. A pre-vote for a later
   * term is not binding.
   */
  #mayVoteFor({ from, term, preVote }: RequestVote & RaftMessage): boolean {
    if (preVote && term > this.#currentTerm) return true;
    if (this.#votedFor !== undefined) return this.#votedFor === from;
    return this.#leader === undefined; // otherwise the election is already decided
  }

  /**
   * Avoids a split vote between two pre-candidates: the one with the lower id
   * becomes a follower. A member gives way only once per term, because its rival
   * may be unable to reach a majority.
   */
  #considerGivingWay(rival: Member): void {
    if (this.#role !== "preCandidate" || this.hasGivenWay) return;
    if (rival <= this.id) return;
    this.#gaveWayInTerm = this.#currentTerm;
    this.#becomeFollower(this.#currentTerm);
  }

  /**
   * Expires the election timer if this follower has not heard from the leader
   * recently. Called when a pre-candidate's log is too old to get this member's
   * vote.
   */
  #expireTimerIfLeaderless(): void {
    const hasLostLeader = this.#electionElapsed >= this.#options.electionTicks;
    if (this.#role === "follower" && hasLostLeader) {
      this.#electionElapsed = this.#electionTimeout;
    }
  }

  #handleRequestVoteReply(
    { from, term, preVote, voteGranted }: RequestVoteReply & RaftMessage,
  ): void {
    const requesterRole = preVote ? "preCandidate" : "candidate";
    if (this.#role !== requesterRole) return;
    const isForOtherElection = voteGranted && term !== this.#campaignTerm;
    if (isForOtherElection) return;
    this.#votes.set(from, voteGranted);
    this.#countVotes();
  }

  /** Advances or abandons the campaign once a majority has granted or denied its vote. */
  #countVotes(): void {
    if (this.#hasMajority((member) => this.#votes.get(member) === true)) {
      if (this.#role === "candidate") this.#becomeLeader();
      else this.#campaign("election");
      return;
    }
    if (this.#options.plainElections) return; // a loser waits for its timeout
    if (this.#hasMajority((member) => this.#votes.get(member) === false)) {
      this.#becomeFollower(this.#currentTerm);
    }
  }

  #becomeLeader(): void {
    this.#role = "leader";
    this.#leader = this.id;
    this.#resetElectionTimer();
    this.#heartbeatElapsed = 0;
    this.#progress = new Map();
    // Committing an entry of this term also commits those of earlier terms
    // (§5.4.2, §8).
    this.#append({ term: this.#currentTerm });
  }

  // ---- Replication (§5.3) ----

  #append(entry: Entry): number {
    this.#log.append(entry);
    this.#updateProgress();
    this.#advanceCommitIndex();
    return this.#log.lastIndex;
  }

  /** Sends each follower its missing entries, or else a heartbeat if one is needed. */
  #sendToFollowers(): void {
    const hasNewRound = this.#beginRound();
    for (const [member, progress] of this.#progress) {
      const countBefore = this.#outbox.length;
      this.#replicate(member, progress);
      const hasSentData = this.#outbox.length > countBefore;
      if (hasSentData) continue;
      if (this.#isHeartbeatDue) this.#sendHeartbeat(member, progress);
      else if (hasNewRound) this.#requestRoundConfirmation(member, progress);
    }
    this.#isHeartbeatDue = false;
  }

  /**
   * Sends missing entries to a member, up to the limit of messages in flight. Starts
   * sending the snapshot instead if those entries have been compacted.
   */
  #replicate(member: Member, progress: Progress): void {
    const needsSnapshot = progress.nextIndex < this.#log.firstIndex;
    if (needsSnapshot && progress.state !== "snapshot") {
      progress.becomeSnapshot(this.#log.snapshot);
      return this.#sendChunk(member, this.#log.snapshot, 0);
    }
    while (progress.maySend && progress.nextIndex <= this.#log.lastIndex) {
      const entries = this.#log.slice(
        progress.nextIndex,
        this.#log.lastIndex,
        this.#options.maxMessageSize,
      );
      this.#sendEntries(member, progress.nextIndex - 1, entries);
      progress.recordSent(progress.nextIndex + entries.length - 1);
    }
  }

  #sendHeartbeat(member: Member, progress: Progress): void {
    const { snapshot, offset, nextIndex } = progress;
    // The current chunk doubles as the heartbeat, in case it was lost.
    if (snapshot) return this.#sendChunk(member, snapshot, offset);
    // The heartbeat refers to the last entry sent. If that entry was lost, the
    // member rejects the heartbeat, which triggers a retransmission.
    this.#sendEntries(member, nextIndex - 1, []);
  }

  #sendEntries(
    member: Member,
    prevLogIndex: number,
    entries: readonly Entry[],
  ): void {
    this.#send(member, {
      type: "appendEntries",
      prevLogIndex,
      prevLogTerm: this.#log.knownTermAt(prevLogIndex),
      entries,
      leaderCommit: this.#commitIndex,
      round: this.#round,
    });
  }

  #handleAppendEntries(message: AppendEntries & RaftMessage): void {
    const { from, prevLogIndex, prevLogTerm, entries, leaderCommit, round } =
      message;
    this.#follow(from, leaderCommit);
    const reply = {
      type: "appendEntriesReply",
      success: true,
      prevLogIndex,
      conflictIndex: 0,
      conflictTerm: NO_TERM,
      round,
    } as const;
    if (prevLogIndex < this.#commitIndex) {
      // Committed entries match the leader's (§5.4), but a snapshot may
      // have replaced them.
      return this.#send(from, { ...reply, matchIndex: this.#commitIndex });
    }
    if (this.#log.termAt(prevLogIndex) !== prevLogTerm) {
      const conflict = this.#findConflictHint(prevLogIndex);
      return this.#send(from, {
        ...reply,
        ...conflict,
        success: false,
        matchIndex: 0,
      });
    }
    const matchIndex = this.#mergeEntries(prevLogIndex, entries);
    const committed = Math.min(leaderCommit, matchIndex);
    this.#commitIndex = Math.max(this.#commitIndex, committed);
    this.#send(from, { ...reply, matchIndex });
  }

  /**
   * Appends new entries, truncating the log at a conflict. Returns the last index
   * that matches the leader's log.
   */
  #mergeEntries(prevLogIndex: number, entries: readonly Entry[]): number {
    let index = prevLogIndex;
    for (const entry of entries) {
      index++;
      if (this.#log.termAt(index) === entry.term) continue;
      if (index <= this.#log.lastIndex) this.#log.truncate(index);
      this.#log.append(entry);
    }
    return index;
  }

  /**
   * Returns the hint that lets the leader skip a whole term after a mismatch (end
   * of §5.3).
   */
  #findConflictHint(
    index: number,
  ): { conflictIndex: number; conflictTerm: number } {
    const conflictTerm = this.#log.termAt(index);
    if (conflictTerm === undefined) {
      return { conflictIndex: this.#log.lastIndex + 1, conflictTerm: NO_TERM };
    }
    let conflictIndex = index;
    while (this.#log.termAt(conflictIndex - 1) === conflictTerm) {
      conflictIndex--;
    }
    return { conflictIndex, conflictTerm };
  }

  #handleAppendEntriesReply(message: AppendEntriesReply & RaftMessage): void {
    const { from, success, matchIndex, prevLogIndex } = message;
    const progress = this.#recordReply(message);
    if (progress === undefined) return;
    if (success) return this.#recordMatch(from, progress, matchIndex);
    if (progress.isStale(prevLogIndex)) return;
    progress.probe(this.#nextIndexAfterRejection(message));
  }

  /** Returns the index to probe next, based on the conflict hint in a rejection. */
  #nextIndexAfterRejection(
    { prevLogIndex, conflictIndex, conflictTerm }: AppendEntriesReply,
  ): number {
    if (conflictTerm === NO_TERM) return conflictIndex;
    // Entries of later terms can't match. The search also ends at the start of the log.
    let index = prevLogIndex - 1;
    while ((this.#log.termAt(index) ?? NO_TERM) > conflictTerm) index--;
    // If this log also has entries of `conflictTerm`, the logs match up to the last
    // of them. Otherwise skip all of the follower's entries of that term as well.
    return this.#log.termAt(index) === conflictTerm
      ? index + 1
      : Math.min(conflictIndex, index + 1);
  }

  /**
   * Marks the sender as active, and releases the reads that its reply confirms.
   * Returns the sender's progress; `undefined` unless this member leads and tracks
   * the sender.
   */
  #recordReply(
    { from, round }: RaftMessage & { round: number },
  ): Progress | undefined {
    if (this.#role !== "leader") return undefined;
    const progress = this.#progress.get(from);
    if (progress === undefined) return undefined;
    progress.active = true;
    progress.round = Math.max(progress.round, round);
    this.#confirmReads();
    return progress;
  }

  #recordMatch(from: Member, progress: Progress, index: number): void {
    progress.recordMatch(index);
    this.#advanceCommitIndex();
    if (from === this.#transferee) this.#handOverIfCaughtUp();
  }

  /**
   * Commits the entries that a quorum has, if the last one is of this term
   * (§5.3, §5.4.2).
   */
  #advanceCommitIndex(): void {
    const { minCopies } = this.#options;
    this.#commitIndex = this.#findCommittableIndex(
      this.#commitIndex,
      minCopies,
    );
    if (minCopies > 1) {
      this.#agreedIndex = this.#findCommittableIndex(this.#agreedIndex, 1);
    }
    // A leader steps down once its own removal is committed (§4.2.2 of the thesis).
    const isConfigurationCommitted =
      this.#log.membersIndex <= this.#commitIndex;
    if (isConfigurationCommitted && !this.#isMember) {
      this.#becomeFollower(this.#currentTerm);
    }
  }

  /**
   * Returns the highest index stored on a quorum, if it exceeds `index` and its
   * entry is from the current term. Otherwise returns `index`.
   */
  #findCommittableIndex(index: number, minCopies: number): number {
    const reached = this.#reachedByQuorum(
      "matchIndex",
      this.#log.lastIndex,
      minCopies,
    );
    if (reached <= index) return index;
    return this.#log.termAt(reached) === this.#currentTerm ? reached : index;
  }

  /**
   * Returns the highest value of `field` that a quorum has reached. A quorum is a
   * majority of the members or `minCopies` members, whichever is larger.
   */
  #reachedByQuorum(
    field: "matchIndex" | "round",
    ownValue: number,
    minCopies: number,
  ): number {
    const { members } = this.#log;
    const values = members.map((member) =>
      member === this.id ? ownValue : this.#progressOf(member)[field]
    );
    values.sort((a, b) => b - a);
    const majority = Math.floor(members.length / 2) + 1;
    const quorum = Math.max(majority, minCopies);
    return values[quorum - 1] ?? 0; // there may be fewer members than `minCopies`
  }

  /**
   * Returns a follower's progress. A leader tracks all other members, so a miss is
   * a bug.
   */
  #progressOf(member: Member): Progress {
    const progress = this.#progress.get(member);
    if (!progress) throw new Error(`${this.id} doesn't track ${member}`);
    return progress;
  }

  #tickLeader(): void {
    const { electionTicks, heartbeatTicks, plainElections } = this.#options;
    this.#transferElapsed++;
    if (this.#transferElapsed >= electionTicks) this.#transferee = undefined;
    if (this.#electionElapsed >= electionTicks) {
      this.#electionElapsed = 0;
      if (!plainElections && !this.#hasActiveMajority) {
        return this.#becomeFollower(this.#currentTerm); // §6.2 of the thesis
      }
      for (const progress of this.#progress.values()) progress.active = false;
    }
    this.#heartbeatElapsed++;
    if (this.#heartbeatElapsed < heartbeatTicks) return;
    this.#heartbeatElapsed = 0;
    this.#isHeartbeatDue = true;
    for (const progress of this.#progress.values()) progress.allowNextProbe();
  }

  /** Whether a majority has answered this leader since the last check. */
  get #hasActiveMajority(): boolean {
    return this.#hasMajority((member) =>
      member === this.id || this.#progressOf(member).active
    );
  }

  // ---- Snapshots (§7) ----

  /** The configuration after the last applied entry. */
  get #appliedMembers(): readonly Member[] {
    for (let i = this.#lastApplied; i > this.#log.snapshot.index; i--) {
      const members = this.#log.entryAt(i)?.members;
      if (members) return members;
    }
    return this.#log.snapshot.members;
  }

  #sendChunk(member: Member, snapshot: Snapshot, offset: number): void {
    const { index, term, members, data } = snapshot;
    const end = offset + this.#options.maxMessageSize;
    this.#send(member, {
      type: "installSnapshot",
      lastIncludedIndex: index,
      lastIncludedTerm: term,
      members,
      offset,
      data: data.slice(offset, end),
      done: end >= data.length,
      round: this.#round,
    });
  }

  #handleInstallSnapshot(message: InstallSnapshot & RaftMessage): void {
    const { from, lastIncludedIndex: index, round } = message;
    this.#follow(from);
    if (index > this.#commitIndex) this.#receiveChunk(message);
    this.#send(from, {
      type: "installSnapshotReply",
      lastIncludedIndex: index,
      offset: this.#incomingSnapshot?.data.length ?? 0,
      matchIndex: this.#commitIndex,
      round,
    });
  }

  /**
   * Appends a chunk if it is the next one, and installs the snapshot when complete.
   * A first chunk, or a chunk of another snapshot, discards the data so far.
   */
  #receiveChunk(message: InstallSnapshot & RaftMessage): void {
    const { from, lastIncludedIndex: index, offset, data, done } = message;
    const previous = this.#incomingSnapshot;
    const isContinuation = offset > 0 && previous?.from === from &&
      previous.index === index;
    const incoming = isContinuation ? previous : { from, index, data: "" };
    this.#incomingSnapshot = incoming;
    if (offset !== incoming.data.length) return;
    incoming.data += data;
    if (done) this.#installSnapshot(message, incoming.data);
  }

  #installSnapshot(message: InstallSnapshot, data: string): void {
    const { lastIncludedIndex: index, lastIncludedTerm: term, members } =
      message;
    this.#incomingSnapshot = undefined;
    this.#snapshotToRestore = { index, term, members, data };
    this.#log.restore(this.#snapshotToRestore);
    this.#commitIndex = index;
    this.#lastApplied = index;
  }

  #handleInstallSnapshotReply(
    message: InstallSnapshotReply & RaftMessage,
  ): void {
    const { from, lastIncludedIndex, offset, matchIndex } = message;
    const progress = this.#recordReply(message);
    if (progress?.snapshot === undefined) return;
    if (matchIndex >= lastIncludedIndex) {
      return this.#recordMatch(from, progress, matchIndex);
    }
    const isOutdated = lastIncludedIndex !== progress.snapshot.index;
    const isDuplicate = offset === progress.offset;
    if (isOutdated || isDuplicate) return;
    progress.offset = offset;
    this.#sendChunk(from, progress.snapshot, offset);
  }

  // ---- Reads (§8; §6.4 of the thesis) ----

  /**
   * Starts a round of heartbeats for all new reads, and returns whether it did. The
   * reads keep waiting while no entry of this term is committed, or too many rounds
   * are in flight.
   */
  #beginRound(): boolean {
    const waiting = this.#reads.filter(({ round }) =>
      round === UNASSIGNED_ROUND
    );
    if (waiting.length === 0) return false;
    // Until it commits an entry of its term, a leader's commit index may be too low.
    if (this.#log.termAt(this.#commitIndex) !== this.#currentTerm) return false;
    if (this.#round - this.#confirmedRound >= MAX_ROUNDS_IN_FLIGHT) {
      return false;
    }
    this.#round++;
    for (const read of waiting) {
      read.index = this.#commitIndex;
      read.round = this.#round;
    }
    this.#confirmReads(); // a single member confirms itself
    return true;
  }

  /**
   * Asks a member to confirm the current round. The heartbeat refers to
   * `matchIndex`, so it always passes the log check.
   */
  #requestRoundConfirmation(member: Member, { matchIndex }: Progress): void {
    const isMatchCompacted = matchIndex + 1 < this.#log.firstIndex;
    if (isMatchCompacted) return; // the term at `matchIndex` is no longer known
    this.#sendEntries(member, matchIndex, []);
  }

  /** Releases the reads whose round a quorum has confirmed. */
  #confirmReads(): void {
    this.#confirmedRound = this.#reachedByQuorum(
      "round",
      this.#round,
      this.#options.minCopies,
    );
    const confirmed = this.#reads.filter(({ round }) =>
      round <= this.#confirmedRound
    );
    if (confirmed.length === 0) return;
    this.#reads = this.#reads.filter(({ round }) =>
      round > this.#confirmedRound
    );
    for (const read of confirmed) this.#confirmedReads.push(read);
  }

  // ---- Membership (§4 of the thesis), and leadership transfer (§3.10) ----

  /**
   * Whether this member may start a configuration change. Only one change at a time
   * is safe, and only after a majority has stored an entry of this term. Otherwise
   * two leaders with different changes could both have a majority.
   */
  get #mayChangeMembers(): boolean {
    if (this.#role !== "leader" || this.#transferee !== undefined) return false;
    const isChangePending = this.#log.membersIndex > this.agreedIndex;
    const hasAgreedInThisTerm =
      this.#log.termAt(this.agreedIndex) === this.#currentTerm;
    return !isChangePending && hasAgreedInThisTerm;
  }

  #changeMembers(members: readonly Member[]): void {
    this.#append({ term: this.#currentTerm, members });
  }

  /** Adds and removes progress records to match the configuration, after an append. */
  #updateProgress(): void {
    const { members, membersIndex, lastIndex } = this.#log;
    const tracksFollowers = this.#progress.size > 0;
    const isNewConfiguration = membersIndex === lastIndex;
    if (tracksFollowers && !isNewConfiguration) return;
    for (const member of this.#progress.keys()) {
      if (!members.includes(member)) this.#progress.delete(member);
    }
    for (const member of members) {
      if (member === this.id || this.#progress.has(member)) continue;
      const { maxInFlight } = this.#options;
      // Replication starts with the entry that was just appended.
      this.#progress.set(member, new Progress(lastIndex, maxInFlight));
    }
  }

  #handOverIfCaughtUp(): void {
    if (this.#transferee === undefined) return;
    const progress = this.#progress.get(this.#transferee);
    if (progress?.matchIndex !== this.#log.lastIndex) return;
    this.#send(this.#transferee, { type: "timeoutNow" });
  }

  // ---- Messages ----

  #send(to: Member, payload: Payload, term = this.#currentTerm): void {
    this.#outbox.push({ from: this.id, to, term, ...payload });
  }

  /** Answers a request of an older term with the current term. */
  #rejectStaleTerm(message: RaftMessage): void {
    const { from, type } = message;
    if (type === "requestVote") {
      const { preVote } = message;
      this.#send(from, {
        type: "requestVoteReply",
        preVote,
        voteGranted: false,
      });
    } else if (type === "appendEntries" || type === "installSnapshot") {
      // The stale leader steps down on seeing the term, and ignores the other
      // fields.
      this.#send(from, {
        type: "appendEntriesReply",
        success: false,
        matchIndex: 0,
        prevLogIndex: 0,
        conflictIndex: 0,
        conflictTerm: NO_TERM,
        round: 0,
      });
    }
  }
}

/**
 * Whether a message carries the term of a future election, as pre-vote requests
 * and granted pre-votes do.
 */
function hasProspectiveTerm(message: RaftMessage): boolean {
  if (message.type === "requestVote") return message.preVote;
  return message.type === "requestVoteReply" && message.preVote &&
    message.voteGranted;
}
