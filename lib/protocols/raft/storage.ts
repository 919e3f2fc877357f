/** Stores the persistent state of a member (figure 2 of the Raft paper) in a journal. */
import { firstMemberOf } from "./identity.ts";
import type { Journal } from "./journal.ts";
import { FORMAT, readRecords, seal } from "./journal_lines.ts";
import { Log } from "./log.ts";
import {
  type Entry,
  type Member,
  serverOf,
  type Snapshot,
} from "./messages.ts";
import type { StoredState } from "./raft.ts";

/** The journal's first line: the whole state. */
interface PersistentState {
  format: number;
  /** Number of processes that have used the journal. */
  starts: number;
  /** Whether all of those processes ran in a test. A new test may then start afresh. */
  isOfTest?: true | undefined;
  /** The node and its cluster: "n1 of n1,n2,n3". */
  node: string;
  member: Member;
  /**
   * The cluster's initial configuration; empty until the node joins a cluster. Formats
   * 1 and 2 lack it: their founders are the first incarnations of all nodes.
   */
  founders?: readonly Member[] | undefined;
  currentTerm: number;
  votedFor?: Member | undefined;
  snapshot: Snapshot;
  /** The entries after the snapshot. */
  entries: Entry[];
}

/** A state change. Every journal line after the first stores one, with these keys. */
interface Change
  extends Pick<PersistentState, "currentTerm" | "votedFor" | "entries"> {
  /** The number of stored entries that are unchanged. `entries` replaces the rest. */
  same: number;
}

/** Reads a member's state from a journal, and writes its changes. */
export class RaftStorage {
  /** The state that was loaded from the journal. */
  readonly stored: StoredState;
  /** The cluster's initial configuration, as loaded from the journal. */
  readonly founders: readonly Member[];
  readonly #journal: Journal;
  /** The state that the journal contains. It may be ahead while `#mayAppend` is false. */
  readonly #written: PersistentState;
  /** False if the next save must rewrite the journal, as after a failed write. */
  #mayAppend = false;
  /** The checksum of the journal's last line. */
  #checksum = 0;

  /**
   * Loads the journal, increments its start count, and rewrites it as a single
   * line.
   *
   * @param member The member's id if the journal is empty.
   * @param founders The initial configuration if the journal is empty.
   * @param nodeIds The ids of all nodes.
   * @param isInTest Whether this process runs in a test.
   * @throws {Error} The journal is damaged, belongs to another
   * node, or has an unknown format. The journal is left unchanged.
   */
  constructor(
    journal: Journal,
    member: Member,
    founders: readonly Member[],
    nodeIds: readonly string[],
    isInTest: boolean = false,
  ) {
    this.#journal = journal;
    const log = new Log(founders);
    const owner = formatOwner(serverOf(member), nodeIds);
    this.#written = replay(journal.read(), owner) ?? {
      format: FORMAT,
      starts: 0,
      isOfTest: true,
      node: owner,
      member,
      founders,
      currentTerm: 0,
      snapshot: log.snapshot,
      entries: [],
    };
    this.founders = this.#written.founders ?? nodeIds.map(firstMemberOf);
    this.#written.format = FORMAT;
    this.#written.starts++;
    if (!isInTest) this.#written.isOfTest = undefined;
    this.#rewriteJournal();
    log.restore(this.#written.snapshot);
    for (const entry of this.#written.entries) log.append(entry);
    const { currentTerm, votedFor } = this.#written;
    this.stored = { currentTerm, votedFor, log };
  }

  /** The member's id. */
  get id(): Member {
    return this.#written.member;
  }

  /** Number of processes that have used the journal, including this one. */
  get starts(): number {
    return this.#written.starts;
  }

  /** Sets the member's id and cluster in memory. The next save rewrites the journal. */
  enter(member: Member, founders: readonly Member[]): void {
    Object.assign(this.#written, { member, founders });
    this.#mayAppend = false;
  }

  /**
   * Writes the changes since the last call, if there are any. Rewrites the whole
   * journal instead after a new snapshot, a failed write or a call of `enter`.
   *
   * @param state The member's state.
   */
  save({ currentTerm, votedFor, log }: StoredState): void {
    const written = this.#written;
    const { snapshot } = log;
    if (!this.#mayAppend || snapshot !== written.snapshot) {
      const entries = log.slice(snapshot.index + 1);
      Object.assign(written, { currentTerm, votedFor, snapshot, entries });
      return this.#rewriteJournal();
    }
    const unchangedCount = this.#countUnchangedEntries(log);
    const isLogWritten = unchangedCount === written.entries.length &&
      snapshot.index + unchangedCount === log.lastIndex;
    const isVoteWritten = currentTerm === written.currentTerm &&
      votedFor === written.votedFor;
    if (isLogWritten && isVoteWritten) return;
    const entries = log.slice(snapshot.index + unchangedCount + 1);
    const change: Change = {
      currentTerm,
      votedFor,
      same: unchangedCount,
      entries,
    };
    // If `append` throws, it may leave a partial line, so the flag stays false.
    this.#mayAppend = false;
    const { line, checksum } = seal(change, this.#checksum);
    this.#journal.append(line);
    this.#checksum = checksum;
    this.#mayAppend = true;
    applyChange(written, change);
  }

  /**
   * Rewrites the journal if a write has failed or `enter` was called since the
   * last save.
   *
   * @param state The member's state.
   */
  rewriteIfNeeded(state: StoredState): void {
    if (!this.#mayAppend) this.save(state);
  }

  /**
   * Returns the number of entries after the snapshot that the log and the
   * journal share.
   */
  #countUnchangedEntries(log: Log): number {
    const { snapshot, entries } = this.#written;
    // Changes are at the end of the log, so the search starts there. Comparing by
    // identity works because `#written` holds the log's own entry objects.
    for (let count = log.lastIndex - snapshot.index; count > 0; count--) {
      if (log.entryAt(snapshot.index + count) === entries[count - 1]) {
        return count;
      }
    }
    return 0;
  }

  #rewriteJournal(): void {
    this.#mayAppend = false;
    const { line, checksum } = seal(this.#written);
    this.#journal.replace(line);
    this.#checksum = checksum;
    this.#mayAppend = true;
  }
}

function formatOwner(nodeId: string, nodeIds: readonly string[]): string {
  return `${nodeId} of ${nodeIds.toSorted().join(",")}`;
}

/** The node that a journal belongs to, and the kind of run that wrote it. */
export interface JournalOwner {
  nodeId: string;
  nodeIds: string[];
  isOfTest: boolean;
}

/**
 * Returns a journal's owner; `undefined` for an empty journal.
 *
 * @throws {Error} The first line is damaged, or has an unknown format.
 */
export function readOwner(lines: readonly string[]): JournalOwner | undefined {
  const [state] = readRecords(lines.slice(0, 1)) as Partial<PersistentState>[];
  if (state === undefined) return undefined;
  const [nodeId = "", nodeIds = ""] = String(state.node).split(" of ");
  const isOfTest = state.isOfTest === true;
  return { nodeId, nodeIds: nodeIds.split(","), isOfTest };
}

/** Rebuilds the state from a journal's lines; `undefined` for an empty journal. */
function replay(
  lines: readonly string[],
  owner: string,
): PersistentState | undefined {
  // Any other JSON fails the check of the owner.
  const [state, ...changes] = readRecords(lines) as [
    PersistentState?,
    ...Change[],
  ];
  if (state === undefined) return undefined;
  if (state.node !== owner) {
    const found = state.node ?? "an unknown node";
    throw new Error(
      `the journal belongs to ${found}, not to ${owner}: use a separate journal for each node, and new ones for each cluster`,
    );
  }
  for (const change of changes) applyChange(state, change);
  return state;
}

function applyChange(state: PersistentState, change: Change): void {
  state.currentTerm = change.currentTerm;
  state.votedFor = change.votedFor;
  state.entries.length = change.same;
  for (const entry of change.entries) state.entries.push(entry);
}
