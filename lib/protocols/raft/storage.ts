/** Stores the persistent state of a member (figure 2 of the Raft paper) in a journal. */
import { firstMemberOf } from "./identity.ts";
import type { Journal } from "./journal.ts";
import { show } from "../../core/rpc/message.ts";
import { Log } from "./log.ts";
import {
  type Entry,
  type Member,
  serverOf,
  type Snapshot,
} from "./messages.ts";
import type { StoredState } from "./raft.ts";

/** The newest format. Format 2 lacks `founders`, and format 1 also lacks `format`. */
const FORMAT = 3;

/** The journal's first line: the whole state. */
interface PersistentState {
  format: number;
  /** Number of processes that have used the journal. */
  starts: number;
  /** The node and its cluster: "n1 of n1,n2,n3". */
  node: string;
  member: Member;
  /** The cluster's initial configuration; empty while the node is blank. The default is the first member of each node. */
  founders?: readonly Member[] | undefined;
  currentTerm: number;
  votedFor?: Member | undefined;
  snapshot: Snapshot;
  /** The entries after the snapshot. */
  entries: Entry[];
}

/** Each further line of the journal: a change of the state. */
interface Change
  extends Pick<PersistentState, "currentTerm" | "votedFor" | "entries"> {
  /** Number of entries to keep. The change's entries replace those after them. */
  same: number;
}

/** Reads a member's state from a journal, and writes its changes. */
export class RaftStorage {
  /** The state at the end of the previous process. */
  readonly stored: StoredState;
  /** The cluster's initial configuration at that time. */
  readonly founders: readonly Member[];
  readonly #journal: Journal;
  /** The state that the journal contains. */
  readonly #written: PersistentState;
  /** Whether the journal's last line is complete. */
  #isComplete = false;

  /**
   * Reads the journal, and counts this process in it.
   *
   * @param journal The journal.
   * @param member The member's id if the journal is empty.
   * @param members The initial configuration if the journal is empty.
   * @param nodeIds The ids of all nodes.
   * @throws {Error} The journal has a line that is not JSON, belongs to another node, or has a newer format. It is not changed.
   */
  constructor(
    journal: Journal,
    member: Member,
    members: readonly Member[],
    nodeIds: readonly string[] = members.map(serverOf),
  ) {
    this.#journal = journal;
    const log = new Log(members);
    const { snapshot } = log;
    const node = `${serverOf(member)} of ${[...nodeIds].sort()}`;
    const firstMembers = nodeIds.map(firstMemberOf);
    const empty: PersistentState = {
      format: FORMAT,
      starts: 0,
      node,
      member,
      founders: `${members}` === `${firstMembers}` ? undefined : members,
      currentTerm: 0,
      snapshot,
      entries: [],
    };
    const [first, ...lines] = journal.read();
    const state: PersistentState | null = first === undefined
      ? empty
      : parse(first, 0);
    checkFormat(state);
    const changes = lines.map((line, i) => parse(line, i + 1));
    if (state?.node !== node) {
      throw new Error(
        `the journal belongs to ${
          state?.node ?? "an unknown node"
        }, not to ${node}: use a separate journal for each node, and new ones for each cluster`,
      );
    }
    this.#written = { ...state };
    this.founders = state.founders ?? firstMembers;
    for (const change of changes) this.#change(change);
    this.#written.starts++;
    this.#replace();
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

  /** Changes the member and its cluster. The next write replaces the whole state. */
  enter(member: Member, founders: readonly Member[]): void {
    Object.assign(this.#written, { member, founders });
    this.#isComplete = false;
  }

  /**
   * Writes the changes since the last call, if there are any. If the journal
   * throws, the next call writes the whole state.
   *
   * @param state The member's state.
   */
  save({ currentTerm, votedFor, log }: StoredState): void {
    const written = this.#written;
    const { snapshot, lastIndex } = log;
    if (!this.#isComplete || snapshot !== written.snapshot) {
      const entries = log.slice(snapshot.index + 1);
      Object.assign(written, { currentTerm, votedFor, snapshot, entries });
      return this.#replace();
    }
    let index = lastIndex;
    const isWritten = () =>
      log.entryAt(index) === written.entries[index - snapshot.index - 1];
    while (index > snapshot.index && !isWritten()) index--;
    const same = index - snapshot.index;
    if (
      same === written.entries.length && index === lastIndex &&
      currentTerm === written.currentTerm && votedFor === written.votedFor
    ) return;
    const entries = log.slice(index + 1);
    const change: Change = { currentTerm, votedFor, same, entries };
    this.#isComplete = false;
    this.#journal.append(JSON.stringify(change));
    this.#isComplete = true;
    this.#change(change);
  }

  /**
   * Writes the state if the last attempt failed.
   *
   * @param state The member's state.
   */
  retry(state: StoredState): void {
    if (!this.#isComplete) this.save(state);
  }

  #change({ currentTerm, votedFor, same, entries }: Change): void {
    const written = this.#written;
    written.currentTerm = currentTerm;
    written.votedFor = votedFor;
    written.entries.length = same;
    for (const entry of entries) written.entries.push(entry);
  }

  #replace(): void {
    this.#isComplete = false;
    // Earlier versions can still read a journal that needs nothing new.
    this.#written.format = this.#written.founders ? FORMAT : 2;
    this.#journal.replace(JSON.stringify(this.#written));
    this.#isComplete = true;
  }
}

/** Throws if a newer version has written the journal. */
function checkFormat(state: Partial<PersistentState> | null): void {
  const format = state?.format ?? 1;
  if ([1, 2, FORMAT].includes(format)) return;
  throw new Error(
    `the journal has format ${
      show(format)
    }, but this version reads only formats up to ${FORMAT}: use the version that wrote it, or a new journal in a new cluster`,
  );
}

function parse(line: string, i: number) {
  try {
    return JSON.parse(line);
  } catch (cause) {
    throw new Error(
      `line ${i + 1} of the journal is not JSON: ${show(line)}`,
      { cause },
    );
  }
}
