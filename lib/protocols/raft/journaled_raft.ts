/** Connects a node's Raft to the node's journal. */
import { describeError } from "../../util/describe_error.ts";
import { logWarning, onClosed } from "../../core/node/hooks.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { claimJournal } from "./claim_journal.ts";
import { logFailure, maybeApplied } from "./errors.ts";
import { clusterIdOf, firstMemberOf, uniqueName } from "./identity.ts";
import { type Journal, openJournal } from "./journal.ts";
import { charsPerMessage } from "./message_size.ts";
import { type Member, memberOf } from "./messages.ts";
import type { ReplicaSettings } from "./options.ts";
import { Raft, type StoredState } from "./raft.ts";
import { RaftStorage } from "./storage.ts";

/** The delay before the journal is retried after an error. */
const JOURNAL_RETRY_MS = 1000;

/** A Raft instance and its cluster. Entering a cluster replaces both. */
interface Membership {
  readonly raft: Raft;
  /** The cluster's initial configuration; empty until the node joins a cluster. */
  readonly founders: readonly Member[];
  /** Whether the node has yet to join a cluster. */
  readonly isBlank: boolean;
  /** The cluster's id, if it has one. */
  readonly cluster: string | undefined;
}

/** The state of an opened {@linkcode JournaledRaft}. */
interface OpenedState extends Membership {
  /** `undefined` if no journal is configured. */
  readonly storage: RaftStorage | undefined;
  /** Number of processes that have used the journal; 1 without a journal. */
  readonly startCount: number;
  /**
   * The first term after the term that was loaded from the journal; 0 without a
   * journal. In earlier terms, a previous process may have accepted requests.
   */
  readonly firstTermSinceStart: number;
}

/**
 * Owns a node's Raft instance. If the node has a journal, Raft resumes from the
 * stored state, and `save` persists changes. While the journal is failing, the
 * node takes no part in the cluster.
 */
export class JournaledRaft {
  readonly #node: AnyNode;
  readonly #settings: ReplicaSettings;
  readonly #onRaftCreated: (raft: Raft, founders: readonly Member[]) => void;
  #journal: Required<Journal> | undefined;
  #state: OpenedState | undefined;
  /** Set while the journal is failing. */
  #failure: { text: string; retryAtMs: number } | undefined;

  /**
   * @param settings Timeouts, limits and the journal.
   * @param onRaftCreated Called with the initial configuration when a Raft is
   * created: at the start, and when the node enters a cluster.
   */
  constructor(
    node: AnyNode,
    settings: ReplicaSettings,
    onRaftCreated: (raft: Raft, founders: readonly Member[]) => void,
  ) {
    this.#node = node;
    this.#settings = settings;
    this.#onRaftCreated = onRaftCreated;
    onClosed(node, () => this.#journal?.unlock());
  }

  /**
   * Returns the current state. The first successful call opens the journal, which
   * needs the node's id from `init`. Throws if the journal can't be opened.
   */
  ensureOpen(): OpenedState {
    this.#state ??= this.#load();
    return this.#state;
  }

  /**
   * Retries the last write if it failed, and returns the Raft instance. Throws
   * while the journal is failing.
   */
  ensureWritten(): Raft {
    const { raft, storage } = this.ensureOpen();
    this.#useJournal(() => storage?.rewriteIfNeeded(raft.stored));
    return raft;
  }

  /**
   * The minimum number of members that must store a write. If nodes found
   * their cluster themselves, this is a majority of all nodes, because a recovered cluster
   * begins with a single member.
   */
  get minCopies(): number {
    const { isToldOfRestarts, nodeIds } = this.#node;
    return isToldOfRestarts ? 1 : Math.floor(nodeIds.length / 2) + 1;
  }

  /** Whether a message carries this node's cluster id. Always false for a blank node. */
  isFromOwnCluster({ cluster }: { cluster?: string | undefined }): boolean {
    const state = this.ensureOpen();
    return !state.isBlank && cluster === state.cluster;
  }

  /**
   * Joins a cluster by replacing the Raft instance, whose log must be empty.
   * Throws if the new state can't be saved.
   *
   * @param id The node's member id in that cluster. Defaults to its current id.
   */
  enter(founders: readonly Member[], id?: Member): void {
    const state = this.ensureOpen();
    const member = id ?? state.raft.id;
    state.storage?.enter(member, founders);
    this.#state = { ...state, ...this.#createMembership(member, founders) };
    this.save();
  }

  /**
   * Joins a cluster under a fresh member id, because the old id may have voted in
   * another cluster.
   */
  enterAsNewMember(founders: readonly Member[]): void {
    this.enter(founders, this.#newMember());
  }

  /** The journal's last error; `undefined` if the journal works. */
  get journalError(): string | undefined {
    return this.#failure?.text;
  }

  /** Writes the changes of the state to the journal. Throws if that fails. */
  save(): void {
    const { raft, storage } = this.ensureOpen();
    this.#useJournal(() => storage?.save(raft.stored));
  }

  /**
   * Runs a background step. Any error is swallowed while the journal is failing,
   * because the journal's failure has already been logged.
   */
  ignoreJournalErrors(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (this.#failure === undefined) throw error;
    }
  }

  #newMember(): Member {
    return memberOf(this.#node.nodeId, uniqueName(this.#node.random));
  }

  #load(): OpenedState {
    const { nodeId, nodeIds, isRestarted, isInTest } = this.#node;
    const { isToldOfRestarts } = this.#node;
    // Under Maelstrom, the founders are known in advance. Elsewhere, the nodes
    // must first agree on the founders.
    const founders = isToldOfRestarts ? nodeIds.map(firstMemberOf) : [];
    const isKnownFirstStart = isToldOfRestarts && !isRestarted;
    const id = isKnownFirstStart ? firstMemberOf(nodeId) : this.#newMember();
    const { journal } = this.#settings;
    if (!journal) {
      return {
        ...this.#createMembership(id, founders),
        storage: undefined,
        startCount: 1,
        firstTermSinceStart: 0,
      };
    }
    const storage = this.#useJournal(() => {
      if (this.#journal === undefined) {
        this.#journal = openJournal(journal, this.#node);
        this.#journal.logTo((text) => logWarning(this.#node, text));
      }
      const usable = claimJournal(this.#journal, this.#node);
      return new RaftStorage(usable, id, founders, nodeIds, isInTest);
    });
    // The stored id and founders take precedence, unless the journal was empty.
    return {
      ...this.#createMembership(storage.id, storage.founders, storage.stored),
      storage,
      startCount: storage.starts,
      firstTermSinceStart: storage.stored.currentTerm + 1,
    };
  }

  #createMembership(
    id: Member,
    founders: readonly Member[],
    stored?: StoredState,
  ): Membership {
    const { electionTimeoutMs, heartbeatMs, maxMessageSize } = this.#settings;
    const raft = new Raft({
      id,
      stored,
      members: founders,
      // With a single tick, followers would time out between two heartbeats.
      electionTicks: Math.max(2, Math.ceil(electionTimeoutMs / heartbeatMs)),
      heartbeatTicks: 1,
      random: this.#node.random,
      plainElections: this.#settings.plainElections,
      minCopies: this.minCopies,
      maxMessageSize: charsPerMessage(this.#node, maxMessageSize),
    });
    this.#onRaftCreated(raft, founders);
    const isBlank = founders.length === 0;
    const cluster = isBlank ? undefined : clusterIdOf(founders);
    return { raft, founders, isBlank, cluster };
  }

  /**
   * Runs a journal operation. A failure is logged and rethrown as an indefinite
   * RPC error. Further calls then fail fast for `JOURNAL_RETRY_MS`.
   */
  #useJournal<T>(operation: () => T): T {
    if (this.#failure && this.#node.now() < this.#failure.retryAtMs) {
      throw maybeApplied(this.#failure.text);
    }
    try {
      const result = operation();
      this.#failure = undefined;
      return result;
    } catch (error) {
      const { nodeId } = this.#node;
      const reason = describeError(error);
      const text =
        `${nodeId} can't use its journal and stays out of the cluster until it can: ${reason}`;
      if (text !== this.journalError) logFailure(this.#node, new Error(text));
      this.#failure = { text, retryAtMs: this.#node.now() + JOURNAL_RETRY_MS };
      throw maybeApplied(text);
    }
  }
}
