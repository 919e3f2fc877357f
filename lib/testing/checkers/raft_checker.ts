/**
 * Checks Raft's safety properties. Section numbers refer to the Raft paper
 * (Ongaro and Ousterhout, 2014).
 */
import type { Entry, Member } from "../../protocols/raft/messages.ts";
import type { PendingRead, Raft } from "../../protocols/raft/raft.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";
import { stringifyJson } from "../../util/json.ts";

/** The checks: the properties in figure 3 of the Raft paper, and three more. */
export const PROPERTIES = [
  /** Promise: A term has at most one leader. Source: docs/reference/simulation.md#rafts-invariants */
  "election-safety",
  /** Promise: A member votes only for a candidate whose log is as up to date as its own. Source: docs/reference/simulation.md#rafts-invariants */
  "election-restriction",
  /** Promise: A leader never changes or removes its entries. Source: docs/reference/simulation.md#rafts-invariants */
  "leader-append-only",
  /** Promise: Logs with the same entry are equal up to it, and all logs agree in the end. Source: docs/reference/simulation.md#rafts-invariants */
  "log-matching",
  /** Promise: A member has the entries that its leader counts as replicated. Source: docs/reference/simulation.md#rafts-invariants */
  "match-index",
  /** Promise: A leader has every entry that was committed in an earlier term. Source: docs/reference/simulation.md#rafts-invariants */
  "leader-completeness",
  /** Promise: No two members commit different entries at one index. Source: docs/reference/simulation.md#rafts-invariants */
  "state-machine-safety",
  /** Promise: A read includes all entries that were committed before it. Source: docs/reference/simulation.md#rafts-invariants */
  "read-linearizability",
] as const;

type Property = typeof PROPERTIES[number];

/** An entry that a member knows to be committed. */
interface CommittedEntry {
  json: string;
  term: number;
  /** The current term of the first member that was observed committing the entry. */
  committedInTerm: number;
}

/** An entry of some member's log. Raft identifies it by its index and term. */
interface LoggedEntry {
  json: string;
  /** The term of the preceding entry in the log. */
  previousTerm: number | undefined;
}

/** The position of a log's last entry. */
interface LogEnd {
  lastTerm: number;
  lastIndex: number;
}

/** The state of a member when it was last checked. */
interface MemberState extends LogEnd {
  term: number;
  isLeader: boolean;
  votedFor: Member | undefined;
  /** The log's entries, by index. */
  entries: Entry[];
  commitIndex: number;
  /**
   * Maps each pending read to the cluster's commit index at the time of its
   * request.
   */
  requiredIndexByRead: Map<PendingRead, number>;
  answeredReads: readonly PendingRead[];
}

/** Returns the state of a member that has not been checked yet. */
function createMemberState(): MemberState {
  return {
    term: 0,
    isLeader: false,
    votedFor: undefined,
    entries: [],
    lastTerm: 0,
    lastIndex: 0,
    commitIndex: 0,
    requiredIndexByRead: new Map(),
    answeredReads: [],
  };
}

/** Whether a log is at least as up to date as another (§5.4.1). */
function isUpToDate(log: LogEnd, other: LogEnd): boolean {
  return log.lastTerm > other.lastTerm ||
    (log.lastTerm === other.lastTerm && log.lastIndex >= other.lastIndex);
}

/** Whether a member leads the same term as when it was last checked. */
function stillLeads(
  { role, currentTerm }: Raft,
  lastSeen: MemberState,
): boolean {
  return lastSeen.isLeader && role === "leader" &&
    lastSeen.term === currentTerm;
}

/**
 * Compares the members' states with each other and with their history. The check
 * methods also record the votes, entries and leaders that they observe, so the
 * order of their calls matters.
 */
export class RaftChecker {
  /** The first violation found for each property. */
  readonly problems: Map<Property, string> = new Map();
  /** The leader of each term. */
  readonly #leaderByTerm: Map<number, Member> = new Map();
  /** The end of each candidate's log when it requested votes, by member and term. */
  readonly #candidateLogEnds: Map<string, LogEnd> = new Map();
  /** The votes, by member and term. They must survive a restart. */
  readonly #votes: Map<string, Member> = new Map();
  /** All entries that any log has had, by index and term. */
  readonly #loggedEntries: Map<string, LoggedEntry> = new Map();
  /** The committed entries. Raft counts from 1, so entry `i` is at `i - 1`. */
  readonly #committed: CommittedEntry[] = [];
  /** The state of each member when it was last checked. */
  readonly #lastSeenStates: WeakMap<Raft, MemberState> = new WeakMap();
  /** A cache of the entries' JSON. */
  readonly #jsonCache: WeakMap<Entry, string> = new WeakMap();

  /**
   * Checks the cluster after a step.
   *
   * @param steppedMember The member that took the step, or `undefined` if its node
   *   has no Raft state yet.
   */
  check(
    members: ReadonlyMap<Member, Raft>,
    steppedMember: Raft | undefined,
  ): void {
    if (steppedMember) this.#checkMember(steppedMember);
    for (const raft of members.values()) {
      // Only a leader tracks the progress of other members.
      if (raft.progress.size > 0) this.#checkProgress(raft, members);
      this.#checkStaleMemberCannotWin(raft, members);
    }
  }

  /** Checks the changes to a member since its last step, and remembers its new state. */
  #checkMember(raft: Raft): void {
    const lastSeen = getOrInsert(this.#lastSeenStates, raft, createMemberState);
    const committedBefore = this.#committed.length;
    const { currentTerm: term, votedFor } = raft;
    const isLeader = raft.role === "leader";
    if (lastSeen.term !== term || lastSeen.votedFor !== votedFor) {
      this.#checkSingleVote(raft);
      this.#checkCandidateLog(raft, lastSeen);
    }
    this.#checkLog(raft, lastSeen);
    this.#checkCommitted(raft, lastSeen);
    if (isLeader && !stillLeads(raft, lastSeen)) this.#checkNewLeader(raft);
    this.#checkFollower(raft);
    this.#checkReads(raft, lastSeen, committedBefore);
    lastSeen.term = term;
    lastSeen.isLeader = isLeader;
    lastSeen.votedFor = votedFor;
  }

  /** Checks that a member follows nobody but the elected leader of its term. */
  #checkFollower({ id, leader, currentTerm }: Raft): void {
    const elected = this.#leaderByTerm.get(currentTerm);
    if (leader === undefined || elected === undefined) return;
    if (leader === elected) return;
    this.#recordViolation(
      "election-safety",
      `${id} follows ${leader} in term ${currentTerm}, whose leader is ${elected}`,
    );
  }

  /** Checks that a member votes only once per term (§5.2). */
  #checkSingleVote({ id, currentTerm, votedFor }: Raft): void {
    const memberAndTerm = `${id} ${currentTerm}`;
    const firstVote = this.#votes.get(memberAndTerm) ?? votedFor;
    if (firstVote !== undefined) this.#votes.set(memberAndTerm, firstVote);
    // Forgetting a vote is a violation, too, since the member could then vote again.
    if (firstVote !== votedFor) {
      this.#recordViolation(
        "election-safety",
        `${id} votes for both ${firstVote} and ${votedFor} in term ${currentTerm}`,
      );
    }
  }

  /**
   * Checks that a member votes only for a candidate whose log is at least as up to
   * date as its own (§5.4.1). If the member has just become a candidate, records
   * the end of its log for checking the votes that it receives.
   */
  #checkCandidateLog(
    { id, role, currentTerm, votedFor, log }: Raft,
    lastSeen: MemberState,
  ): void {
    const startsElection = role === "candidate" && lastSeen.term < currentTerm;
    if (startsElection) {
      const { lastTerm, lastIndex } = log;
      this.#candidateLogEnds.set(`${id} ${currentTerm}`, {
        lastTerm,
        lastIndex,
      });
    }
    const end = this.#candidateLogEnds.get(`${votedFor} ${currentTerm}`);
    // `lastSeen` has the voter's log as it was before this step.
    if (end === undefined || isUpToDate(end, lastSeen)) return;
    this.#recordViolation(
      "election-restriction",
      `${id} votes for ${votedFor}, whose log is older: it ends at index ${end.lastIndex} of term ${end.lastTerm}, and ${id}'s at index ${lastSeen.lastIndex} of term ${lastSeen.lastTerm}`,
    );
  }

  /**
   * Checks the entries that changed since the member's last step, and copies them
   * to `lastSeen`. Changes always form a suffix of the log, so the scan runs backwards.
   */
  #checkLog(raft: Raft, lastSeen: MemberState): void {
    const { log, id, currentTerm } = raft;
    const { entries } = lastSeen;
    const mayOnlyAppend = stillLeads(raft, lastSeen);
    if (mayOnlyAppend && log.lastIndex < lastSeen.lastIndex) {
      this.#recordViolation(
        "leader-append-only",
        `${id}, the leader of term ${currentTerm}, removes entries: its log ended at ${lastSeen.lastIndex}, and now at ${log.lastIndex}`,
      );
    }
    for (let index = log.lastIndex; index >= log.firstIndex; index--) {
      const entry = log.entryAt(index);
      if (entry === undefined) break;
      const isUnchanged = entry === entries[index];
      if (isUnchanged) break;
      if (mayOnlyAppend && entries[index] !== undefined) {
        this.#recordViolation(
          "leader-append-only",
          `${id} replaces entry ${index} while it is the leader`,
        );
      }
      entries[index] = entry;
      this.#checkLogMatching(raft, index, entry);
    }
    lastSeen.lastIndex = log.lastIndex;
    lastSeen.lastTerm = log.lastTerm;
    // Drop any entries that the member has truncated from its log.
    entries.length = log.lastIndex + 1;
  }

  /**
   * Checks that entries with the same index and term are equal, and that their
   * predecessors have the same term. By induction, the logs are then equal up to
   * that index (§5.3).
   */
  #checkLogMatching({ log, id }: Raft, index: number, entry: Entry): void {
    const json = this.#stringify(entry);
    const previousTerm = log.termAt(index - 1);
    const key = `${index} ${entry.term}`;
    const firstSeen = this.#loggedEntries.get(key);
    if (firstSeen === undefined) {
      this.#loggedEntries.set(key, { json, previousTerm });
    } else if (
      firstSeen.json !== json || firstSeen.previousTerm !== previousTerm
    ) {
      this.#recordViolation(
        "log-matching",
        `entry ${index} of term ${entry.term} differs between logs: ${id} has ${json} after term ${previousTerm}, another member ${firstSeen.json} after term ${firstSeen.previousTerm}`,
      );
    }
  }

  /**
   * Checks that a member's commit index never decreases, and that all members
   * commit the same entries. Records newly committed entries.
   */
  #checkCommitted(
    { log, id, commitIndex, currentTerm }: Raft,
    lastSeen: MemberState,
  ): void {
    if (commitIndex < lastSeen.commitIndex) {
      this.#recordViolation(
        "state-machine-safety",
        `${id}'s commit index went back from ${lastSeen.commitIndex} to ${commitIndex}`,
      );
    }
    const from = Math.max(lastSeen.commitIndex + 1, log.firstIndex);
    for (let i = from; i <= commitIndex; i++) {
      const entry = log.entryAt(i);
      if (entry === undefined) {
        this.#recordViolation(
          "state-machine-safety",
          `${id}'s commit index is ${commitIndex}, but its log ends at ${log.lastIndex}`,
        );
        break;
      }
      const json = this.#stringify(entry);
      const firstSeen = this.#committed[i - 1];
      if (firstSeen === undefined) {
        this.#committed[i - 1] = {
          json,
          term: entry.term,
          committedInTerm: currentTerm,
        };
      } else if (firstSeen.json !== json) {
        this.#recordViolation(
          "state-machine-safety",
          `${id} has committed ${json} at index ${i}, another member ${firstSeen.json}`,
        );
      }
    }
    lastSeen.commitIndex = commitIndex;
  }

  /**
   * Checks that each read reflects all entries that were committed before its request.
   *
   * @param committedBefore The cluster's commit index before this step.
   */
  #checkReads(
    { id, reads, answeredReads }: Raft,
    lastSeen: MemberState,
    committedBefore: number,
  ): void {
    // A read that was not pending before has been requested in this step.
    const requiredIndex = (read: PendingRead) =>
      lastSeen.requiredIndexByRead.get(read) ?? committedBefore;
    // Raft replaces the array whenever it answers reads, so comparing identity suffices.
    const hasNewAnswers = answeredReads !== lastSeen.answeredReads;
    if (hasNewAnswers) {
      for (const read of answeredReads) {
        const required = requiredIndex(read);
        const isFresh = read.index !== undefined && read.index >= required;
        if (isFresh) continue;
        this.#recordViolation(
          "read-linearizability",
          `${id} answers a read with the state at index ${read.index}, but index ${required} was committed before the request`,
        );
      }
    }
    lastSeen.answeredReads = answeredReads;
    // Most steps involve no reads, and need no new map.
    if (reads.length > 0 || lastSeen.requiredIndexByRead.size > 0) {
      lastSeen.requiredIndexByRead = new Map(
        reads.map((read) => [read, requiredIndex(read)]),
      );
    }
  }

  /**
   * Checks that a leader is the only one of its term, and has all entries that
   * were committed in earlier terms.
   */
  #checkNewLeader({ log, id, currentTerm }: Raft): void {
    const other = this.#leaderByTerm.get(currentTerm);
    if (other !== undefined && other !== id) {
      this.#recordViolation(
        "election-safety",
        `${other} and ${id} are both leaders of term ${currentTerm}`,
      );
    }
    this.#leaderByTerm.set(currentTerm, id);
    this.#committed.forEach(({ term, committedInTerm }, i) => {
      const index = i + 1;
      const wasCommittedEarlier = committedInTerm < currentTerm;
      const isInSnapshot = index < log.firstIndex;
      if (!wasCommittedEarlier || isInSnapshot) return;
      if (log.termAt(index) === term) return;
      this.#recordViolation(
        "leader-completeness",
        `${id}, the leader of term ${currentTerm}, lacks entry ${index} of term ${term}, which was committed in term ${committedInTerm}`,
      );
    });
  }

  /**
   * Checks that a member that lacks the last committed entry couldn't win an
   * election now.
   */
  #checkStaleMemberCannotWin(
    { log, id }: Raft,
    members: ReadonlyMap<Member, Raft>,
  ): void {
    const index = this.#committed.length;
    const committed = this.#committed[index - 1];
    if (committed === undefined) return;
    const isInSnapshot = index < log.firstIndex;
    const hasEntry = isInSnapshot || log.termAt(index) === committed.term;
    if (hasEntry) return;
    const isInOwnConfiguration = log.members.includes(id);
    if (!isInOwnConfiguration) return;
    const voters = log.members.filter((member) => {
      const other = members.get(member);
      return other !== undefined && isUpToDate(log, other.log);
    });
    const hasMajority = voters.length > log.members.length / 2;
    if (!hasMajority) return;
    const names = voters.join(", ");
    this.#recordViolation(
      "leader-completeness",
      `${id} lacks the committed entry ${index} of term ${committed.term}, but would be elected by ${names}`,
    );
  }

  /**
   * Checks a leader's `matchIndex` and `nextIndex` for each follower. The log of a
   * follower in a newer term is not compared, since a newer leader may have
   * overwritten it.
   */
  #checkProgress(
    { log, id, currentTerm, progress }: Raft,
    members: ReadonlyMap<Member, Raft>,
  ): void {
    for (const [member, { matchIndex, nextIndex }] of progress) {
      if (nextIndex <= matchIndex) {
        this.#recordViolation(
          "match-index",
          `${id} will send entry ${nextIndex} to ${member}, which has already acknowledged all up to ${matchIndex}`,
        );
      }
      const other = members.get(member);
      if (other === undefined || other.currentTerm > currentTerm) continue;
      // Compaction discards the terms of all entries before `firstIndex - 1`.
      const firstShared = Math.max(log.firstIndex, other.log.firstIndex);
      if (matchIndex < firstShared - 1) continue;
      const term = log.termAt(matchIndex);
      const otherTerm = other.log.termAt(matchIndex);
      const isReplicated = term !== undefined && term === otherTerm;
      if (isReplicated) continue;
      const actual = otherTerm === undefined
        ? "no such entry"
        : `one of term ${otherTerm}, not ${term}`;
      this.#recordViolation(
        "match-index",
        `${id}, the leader of term ${currentTerm}, counts entry ${matchIndex} as replicated to ${member}, which has ${actual}`,
      );
    }
  }

  #stringify(entry: Entry): string {
    return getOrInsert(this.#jsonCache, entry, () => stringifyJson(entry));
  }

  #recordViolation(property: Property, text: string): void {
    if (!this.problems.has(property)) this.problems.set(property, text);
  }
}
