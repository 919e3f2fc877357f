/** Connects a node's Raft to the node's journal. */
import { describeError } from "../../util/describe_error.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { logFailure, maybeApplied } from "./errors.ts";
import { clusterIdOf, firstMemberOf, uniqueName } from "./identity.ts";
import type { Journal } from "./journal.ts";
import { charsPerMessage } from "./message_size.ts";
import { type Member, memberOf } from "./messages.ts";
import type { ReplicaSettings } from "./options.ts";
import { Raft, type StoredState } from "./raft.ts";
import { RaftStorage } from "./storage.ts";

/** Sets a journal's lines aside, and returns a view of it that reads as empty. */
function setAsideAndStartEmpty(journal: Journal): Journal {
  journal.setAside?.();
  return {
    read: () => [],
    append: (line) => journal.append(line),
    replace: (line) => journal.replace(line),
  };
}

/** Time until a journal is used again after an error, in ms. */
const JOURNAL_RETRY_MS = 1000;

/**
 * The Raft of a node. If the node has a journal, the Raft continues with the
 * state in it, and every change is written to it. While the journal fails, the
 * node doesn't take part in the cluster.
 *
 * The node's id is unknown before `init`, so the journal is opened on first use. The
 * getters of the Raft and its cluster do that, and throw if it fails.
 */
export class JournaledRaft {
  readonly #node: AnyNode;
  readonly #settings: ReplicaSettings;
  readonly #onStart: (raft: Raft, members: readonly Member[]) => void;
  #raft: Raft | undefined;
  #storage: RaftStorage | undefined;
  #founders: readonly Member[] = [];
  #cluster: string | undefined;
  #starts = 1;
  #firstTerm = 0;
  #journalError: string | undefined;
  #retryAt = 0;

  /**
   * @param settings Timeouts, limits and the journal.
   * @param onStart Called with the initial configuration when a Raft is created: at the start, and when the node enters a cluster.
   */
  constructor(
    node: AnyNode,
    settings: ReplicaSettings,
    onStart: (raft: Raft, members: readonly Member[]) => void,
  ) {
    this.#node = node;
    this.#settings = settings;
    this.#onStart = onStart;
  }

  /** Opens the journal and creates the Raft, unless that has been done. */
  open(): Raft {
    this.#raft ??= this.#start();
    return this.#raft;
  }

  get raft(): Raft {
    return this.open();
  }

  /** Repeats a write that has failed, and returns the Raft. Throws while the journal fails. */
  ensureWritten(): Raft {
    const raft = this.open();
    this.#useJournal(() => this.#storage?.retry(raft.stored));
    return raft;
  }

  /** Whether the node knows for certain if this is its first process. Only Maelstrom can tell it. */
  get isToldOfRestarts(): boolean {
    return !this.#node.startsIndependently;
  }

  /**
   * The number of members that must have a write. Nodes that start independently
   * need a majority of all nodes, as a recovered cluster begins with one member.
   */
  get minCopies(): number {
    const { startsIndependently, nodeIds } = this.#node;
    return startsIndependently ? Math.floor(nodeIds.length / 2) + 1 : 1;
  }

  /** Whether the node's state is in a journal; `false` until that is open. */
  get hasJournal(): boolean {
    return this.#storage !== undefined;
  }

  /** The cluster's initial configuration; empty while the node is blank. */
  get founders(): readonly Member[] {
    this.open();
    return this.#founders;
  }

  /** Whether the node has no cluster yet. Its Raft then has no members. */
  get isBlank(): boolean {
    return this.founders.length === 0;
  }

  /** The cluster's id, if it has one. */
  get cluster(): string | undefined {
    return this.isBlank ? undefined : this.#cluster;
  }

  /** Whether a message with a cluster's id is from this node's cluster. */
  isFromOwnCluster({ cluster }: { cluster?: string | undefined }): boolean {
    return !this.isBlank && cluster === this.#cluster;
  }

  /** Makes a node with an empty log part of a cluster. Throws if the journal fails. */
  enter(founders: readonly Member[], id: Member = this.raft.id): void {
    this.#storage?.enter(id, founders);
    this.#raft = this.#create(id, founders);
    this.save();
  }

  /** Like {@linkcode JournaledRaft.enter}, for a node that may have voted in another cluster. */
  enterAsNewMember(founders: readonly Member[]): void {
    this.enter(founders, this.#newMember());
  }

  /** Number of processes that have used the journal; 1 without an open journal. */
  get starts(): number {
    return this.#starts;
  }

  /**
   * The first term that may have begun in this process. Requests of earlier
   * terms may have been applied.
   */
  get firstTerm(): number {
    return this.#firstTerm;
  }

  /** The journal's last error; `undefined` if the journal works. */
  get journalError(): string | undefined {
    return this.#journalError;
  }

  /** Writes the changes of the state to the journal. Throws if that fails. */
  save(): void {
    this.#useJournal(() => this.#storage?.save(this.raft.stored));
  }

  /** Runs a background step. While the journal fails, its error is ignored, as that is already logged. */
  ignoreJournalErrors(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (this.#journalError === undefined) throw error;
    }
  }

  #newMember(): Member {
    return memberOf(this.#node.nodeId, uniqueName(this.#node.random));
  }

  #start(): Raft {
    const { nodeId, nodeIds, isRestarted, isJournalOutdated } = this.#node;
    const { isToldOfRestarts } = this;
    // Under Maelstrom, all nodes know the founders. Otherwise they must agree on them first.
    const founders = isToldOfRestarts ? nodeIds.map(firstMemberOf) : [];
    const id = isToldOfRestarts && !isRestarted
      ? firstMemberOf(nodeId)
      : this.#newMember();
    const { journal } = this.#settings;
    if (!journal) return this.#create(id, founders);
    const storage = this.#useJournal(() => {
      const opened = journal(nodeId);
      const usable = isJournalOutdated ? setAsideAndStartEmpty(opened) : opened;
      return new RaftStorage(usable, id, founders, nodeIds);
    });
    this.#storage = storage;
    this.#starts = storage.starts;
    this.#firstTerm = storage.stored.currentTerm + 1;
    return this.#create(storage.id, storage.founders, storage.stored);
  }

  #create(id: Member, members: readonly Member[], stored?: StoredState): Raft {
    const { electionTimeoutMs, heartbeatMs, maxMessageSize } = this.#settings;
    this.#founders = members;
    this.#cluster = clusterIdOf(members);
    const raft = new Raft({
      id,
      stored,
      members,
      // With 1, followers would start an election between two heartbeats.
      electionTicks: Math.max(2, Math.ceil(electionTimeoutMs / heartbeatMs)),
      heartbeatTicks: 1,
      random: this.#node.random,
      plainElections: this.#settings.plainElections,
      minCopies: this.minCopies,
      maxMessageSize: charsPerMessage(this.#node, maxMessageSize),
    });
    this.#onStart(raft, members);
    return raft;
  }

  /** Uses the journal. After an error, which is logged, every use fails until `#retryAt`. */
  #useJournal<T>(use: () => T): T {
    if (this.#journalError !== undefined && this.#node.now() < this.#retryAt) {
      throw maybeApplied(this.#journalError);
    }
    try {
      const result = use();
      this.#journalError = undefined;
      return result;
    } catch (error) {
      const { nodeId } = this.#node;
      const reason = describeError(error);
      const text =
        `${nodeId} can't use its journal and stays out of the cluster until it can: ${reason}`;
      if (text !== this.#journalError) logFailure(this.#node, new Error(text));
      this.#journalError = text;
      this.#retryAt = this.#node.now() + JOURNAL_RETRY_MS;
      throw maybeApplied(text);
    }
  }
}
