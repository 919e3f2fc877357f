/** Checks the nodes of a Raft cluster after each step. */
import type { AnyNode } from "../../core/node/node.ts";
import type { Entry, Member, Snapshot } from "../../protocols/raft/messages.ts";
import type { PendingRead, Raft } from "../../protocols/raft/raft.ts";
import { show } from "../../core/rpc/message.ts";
import { raftOf } from "../../protocols/raft/replica.ts";
import type { Check } from "./check.ts";
import { getOrInsert } from "../../util/get_or_insert.ts";

/** The checks: the properties in figure 3 of the Raft paper, and three more. */
const PROPERTIES = [
  "election-safety",
  "election-restriction",
  "leader-append-only",
  "log-matching",
  "match-index",
  "leader-completeness",
  "state-machine-safety",
  "read-linearizability",
] as const;

type Property = typeof PROPERTIES[number];

/** An entry that a member knows to be committed. */
interface Committed {
  text: string;
  term: number;
  /** The term of the first member that was seen to have committed it. */
  seenIn: number;
}

/** The position of a log's last entry. */
interface End {
  lastTerm: number;
  lastIndex: number;
}

/** The state of a member when it was last checked. */
interface Seen extends End {
  term: number;
  isLeader: boolean;
  votedFor: Member | undefined;
  /** The log's entries, by index. */
  entries: Entry[];
  commitIndex: number;
  snapshot: Snapshot | undefined;
  /** The pending reads, and the cluster's commit index when each was requested. */
  reads: Map<PendingRead, number>;
  answeredReads: readonly PendingRead[];
}

/**
 * Creates the checks for nodes with a `Replica`. They have state, so each
 * simulation needs its own: pass this function as the option `checks`.
 *
 * After each step they check the properties in figure 3 of the Raft paper, and:
 *
 * - `election-restriction`: members vote only for candidates whose log is at least
 *   as up to date as their own.
 * - `match-index`: members have the entries that their leader counts as replicated.
 * - `read-linearizability`: a read includes all entries that were committed before
 *   the request.
 *
 * At the end, all members must have the same log, completely committed.
 */
export function raftChecks(): Check[] {
  const checker = new RaftChecker();
  return PROPERTIES.map((name, i) => ({
    name,
    check(nodes, _, acted) {
      if (i === 0) checker.check(nodes, acted);
      return checker.problems.get(name);
    },
    ...name === "log-matching" ? { atEnd } : {},
  }));
}

/** Checks at the end that all members have the same log, that it ends in the current term, and that all of it is committed. */
function atEnd(nodes: ReadonlyMap<string, AnyNode>): string | undefined {
  const states = [...nodes].flatMap(([id, node]) => {
    const raft = raftOf(node);
    if (raft === undefined) return [];
    const { currentTerm, leader, commitIndex, log } = raft;
    const { lastIndex, lastTerm } = log;
    const state = { currentTerm, leader, commitIndex, lastIndex, lastTerm };
    const isMember = log.members.includes(raft.id);
    const isSettled = commitIndex === lastIndex && lastTerm === currentTerm;
    return [{ id, isMember, isSettled, text: JSON.stringify(state) }];
  });
  const [first] = states;
  const other = states.find(({ text }) => text !== first!.text);
  if (other) {
    return `at the end, ${first!.id} and ${other.id} have different states: ${
      first!.text
    } and ${other.text}`;
  }
  if (first?.isSettled === false) {
    return `at the end, some entries are not committed, or none of the current term (§8): ${first.text}`;
  }
  const outside = states.find(({ isMember }) => !isMember);
  return outside && `at the end, ${outside.id} is not a member of the cluster`;
}

/** Whether one log is at least as up to date as another (§5.4.1). */
function isUpToDate(one: End, other: End): boolean {
  return one.lastTerm > other.lastTerm ||
    (one.lastTerm === other.lastTerm && one.lastIndex >= other.lastIndex);
}

/** Compares the members' states with each other and with earlier ones. */
class RaftChecker {
  /** The first problem of each property. */
  readonly problems: Map<Property, string> = new Map();
  /** The leader of each term. */
  readonly #leaders: Map<number, Member> = new Map();
  /** The end of each candidate's log when it requested votes, by member and term. */
  readonly #candidates: Map<string, End> = new Map();
  /** The votes, by member and term. They must survive a restart. */
  readonly #votes: Map<string, Member> = new Map();
  /** Entries by index and term, and the term of the entry before each. */
  readonly #entries: Map<string, { text: string; before: number }> = new Map();
  readonly #committed: Committed[] = [];
  readonly #seen: WeakMap<Raft, Seen> = new WeakMap();
  readonly #texts: WeakMap<Entry, string> = new WeakMap();
  /** The state of the state machine after each index, from the first snapshot of it. */
  readonly #states: Map<number, string> = new Map();

  check(nodes: ReadonlyMap<string, AnyNode>, acted: string): void {
    const committed = this.#committed.length;
    const members = new Map<Member, Raft>();
    for (const [id, node] of nodes) {
      const raft = raftOf(node);
      if (raft === undefined) continue;
      if (id === acted) this.#checkMember(raft, committed);
      members.set(raft.id, raft);
    }
    for (const raft of members.values()) {
      if (raft.progress.size > 0) this.#checkProgress(raft, members);
      this.#checkElectable(raft, members);
    }
  }

  #checkMember(raft: Raft, committed: number): void {
    const seen = getOrInsert(this.#seen, raft, () => ({
      term: 0,
      isLeader: false,
      votedFor: undefined,
      entries: [],
      lastTerm: 0,
      lastIndex: 0,
      commitIndex: 0,
      snapshot: undefined,
      reads: new Map(),
      answeredReads: [],
    }));
    const { currentTerm: term, votedFor, log, id, leader } = raft;
    const isLeader = raft.role === "leader";
    const stillLeads = seen.isLeader && isLeader && seen.term === term;
    if (seen.term !== term || seen.votedFor !== votedFor) {
      this.#checkVote(raft, seen);
    }
    if (stillLeads && log.lastIndex < seen.lastIndex) {
      this.#violated(
        "leader-append-only",
        `${id}, the leader of term ${term}, removes entries: its log ended at ${seen.lastIndex}, and now at ${log.lastIndex}`,
      );
    }
    this.#checkEntries(raft, seen, stillLeads);
    this.#checkCommitted(raft, seen);
    if (log.snapshot !== seen.snapshot) this.#checkState(id, log.snapshot);
    if (isLeader && !stillLeads) this.#checkLeader(raft);
    const elected = this.#leaders.get(term) ?? leader;
    if (leader !== undefined && leader !== elected) {
      this.#violated(
        "election-safety",
        `${id} follows ${leader} in term ${term}, whose leader is ${elected}`,
      );
    }
    this.#checkReads(raft, seen, committed);
    seen.snapshot = log.snapshot;
    seen.term = term;
    seen.isLeader = isLeader;
    seen.votedFor = votedFor;
  }

  /** Checks that a member votes once per term, and only for a log that is at least as up to date as its own (§5.4.1). */
  #checkVote({ id, role, currentTerm, votedFor, log }: Raft, seen: Seen) {
    const vote = `${id} ${currentTerm}`;
    const voted = this.#votes.get(vote) ?? votedFor;
    if (voted !== undefined) this.#votes.set(vote, voted);
    if (voted !== votedFor) {
      this.#violated(
        "election-safety",
        `${id} votes for both ${voted} and ${votedFor} in term ${currentTerm}`,
      );
    }
    if (role === "candidate" && seen.term < currentTerm) {
      const { lastTerm, lastIndex } = log;
      this.#candidates.set(`${id} ${currentTerm}`, { lastTerm, lastIndex });
    }
    const end = this.#candidates.get(`${votedFor} ${currentTerm}`);
    if (end === undefined || isUpToDate(end, seen)) return;
    this.#violated(
      "election-restriction",
      `${id} votes for ${votedFor}, whose log is older: it ends at index ${end.lastIndex} of term ${end.lastTerm}, and ${id}'s at index ${seen.lastIndex} of term ${seen.lastTerm}`,
    );
  }

  /** Checks the entries that have changed. */
  #checkEntries({ log, id }: Raft, seen: Seen, stillLeads: boolean): void {
    const { entries } = seen;
    for (let i = log.lastIndex; i >= log.firstIndex; i--) {
      const entry = log.entryAt(i)!;
      if (entries[i] === entry) break;
      if (stillLeads && i <= seen.lastIndex && i in entries) {
        this.#violated(
          "leader-append-only",
          `${id} replaces entry ${i} while it is the leader`,
        );
      }
      entries[i] = entry;
      const text = this.#textOf(entry);
      const before = log.termAt(i - 1)!;
      const key = `${i} ${entry.term}`;
      const known = this.#entries.get(key);
      if (known === undefined) this.#entries.set(key, { text, before });
      else if (known.text !== text || known.before !== before) {
        this.#violated(
          "log-matching",
          `entry ${i} of term ${entry.term} differs between logs: ${id} has ${text} after term ${before}, another member ${known.text} after term ${known.before}`,
        );
      }
    }
    seen.lastIndex = log.lastIndex;
    seen.lastTerm = log.lastTerm;
    entries.length = log.lastIndex + 1;
  }

  #checkCommitted({ log, id, commitIndex, currentTerm }: Raft, seen: Seen) {
    if (commitIndex < seen.commitIndex) {
      this.#violated(
        "state-machine-safety",
        `${id}'s commit index went back from ${seen.commitIndex} to ${commitIndex}`,
      );
    }
    const from = Math.max(seen.commitIndex + 1, log.firstIndex);
    for (let i = from; i <= commitIndex; i++) {
      const entry = log.entryAt(i);
      if (entry === undefined) {
        this.#violated(
          "state-machine-safety",
          `${id}'s commit index is ${commitIndex}, but its log ends at ${log.lastIndex}`,
        );
        break;
      }
      const text = this.#textOf(entry);
      const known = this.#committed[i - 1];
      if (known === undefined) {
        this.#committed[i - 1] = {
          text,
          term: entry.term,
          seenIn: currentTerm,
        };
      } else if (known.text !== text) {
        this.#violated(
          "state-machine-safety",
          `${id} has committed ${text} at index ${i}, another member ${known.text}`,
        );
      }
    }
    seen.commitIndex = commitIndex;
  }

  #checkReads(
    { id, reads, answeredReads }: Raft,
    seen: Seen,
    committed: number,
  ) {
    // An unknown read has just been requested.
    const leastFor = (read: PendingRead) => seen.reads.get(read) ?? committed;
    if (answeredReads !== seen.answeredReads) {
      for (const read of answeredReads) {
        if (read.index! >= leastFor(read)) continue;
        this.#violated(
          "read-linearizability",
          `${id} answers a read with the state at index ${read.index}, but index ${
            leastFor(read)
          } was committed before the request`,
        );
      }
    }
    seen.answeredReads = answeredReads;
    if (reads.length > 0 || seen.reads.size > 0) {
      seen.reads = new Map(reads.map((read) => [read, leastFor(read)]));
    }
  }

  #checkState(id: Member, { index, data }: Snapshot): void {
    const known = getOrInsert(this.#states, index, () => data);
    if (data === known) return;
    this.#violated(
      "state-machine-safety",
      `${id}'s state at index ${index} differs from another member's: ${
        show(data)
      }, not ${show(known)}`,
    );
  }

  #checkLeader({ log, id, currentTerm }: Raft): void {
    const other = this.#leaders.get(currentTerm);
    if (other !== undefined && other !== id) {
      this.#violated(
        "election-safety",
        `${other} and ${id} are both leaders of term ${currentTerm}`,
      );
    }
    this.#leaders.set(currentTerm, id);
    this.#committed.forEach(({ term, seenIn }, i) => {
      const index = i + 1;
      if (seenIn >= currentTerm || index < log.firstIndex) return;
      if (log.termAt(index) === term) return;
      this.#violated(
        "leader-completeness",
        `${id}, the leader of term ${currentTerm}, lacks entry ${index} of term ${term}, which was committed in term ${seenIn}`,
      );
    });
  }

  /** Checks that a member that lacks a committed entry couldn't win an election now. */
  #checkElectable({ log, id }: Raft, members: ReadonlyMap<Member, Raft>): void {
    const index = this.#committed.length;
    const committed = this.#committed[index - 1];
    if (
      committed === undefined || index < log.firstIndex ||
      log.termAt(index) === committed.term || !log.members.includes(id)
    ) return;
    const voters = log.members.filter((member) => {
      const other = members.get(member);
      return other !== undefined && isUpToDate(log, other.log);
    });
    if (2 * voters.length <= log.members.length) return;
    this.#violated(
      "leader-completeness",
      `${id} lacks the committed entry ${index} of term ${committed.term}, but would be elected by ${
        voters.join(", ")
      }`,
    );
  }

  /** Checks a leader's replication progress for members that know no newer term. */
  #checkProgress(
    { log, id, currentTerm, progress }: Raft,
    members: ReadonlyMap<Member, Raft>,
  ) {
    for (const [member, { matchIndex, nextIndex }] of progress) {
      if (nextIndex <= matchIndex) {
        this.#violated(
          "match-index",
          `${id} will send entry ${nextIndex} to ${member}, which has already acknowledged all up to ${matchIndex}`,
        );
      }
      const other = members.get(member);
      if (other === undefined || other.currentTerm > currentTerm) continue;
      const kept = Math.max(log.firstIndex, other.log.firstIndex) - 1;
      const term = log.termAt(matchIndex);
      const has = other.log.termAt(matchIndex);
      if (matchIndex < kept || (term !== undefined && term === has)) continue;
      this.#violated(
        "match-index",
        `${id}, the leader of term ${currentTerm}, counts entry ${matchIndex} as replicated to ${member}, which has ${
          has === undefined
            ? "no such entry"
            : `one of term ${has}, not ${term}`
        }`,
      );
    }
  }

  #textOf(entry: Entry): string {
    return getOrInsert(this.#texts, entry, () => JSON.stringify(entry));
  }

  #violated(property: Property, text: string): void {
    if (!this.problems.has(property)) this.problems.set(property, text);
  }
}
