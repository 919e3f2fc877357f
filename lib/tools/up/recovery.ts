/**
 * `gyre up --recover`: a Raft cluster that can't elect a leader any more
 * continues from the journal of one node, under a new cluster id.
 *
 * The value of `--recover` names that node (the "source") and the failed
 * cluster (the "old cluster"). The new cluster is the "successor". Each value
 * is meant for one failure, and is "spent" once the cluster has served clients
 * again.
 */
import { setTimeout as delay } from "node:timers/promises";
import { journalsIn } from "../../protocols/raft/file_journal.ts";
import {
  openJournalCopy,
  toRaftState,
} from "../../protocols/raft/journal_contents.ts";
import { clusterNameOf } from "../../protocols/raft/identity.ts";
import type { RaftState } from "../../protocols/raft/status.ts";
import type { RaftStorage } from "../../protocols/raft/storage.ts";
import {
  buildSuccessorJournal,
  findRecoverySource,
} from "../../protocols/raft/successor.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import type {
  NodeState,
  Presence,
  RecoveryWait,
} from "../../protocols/nats/presence.ts";
import {
  isSpent,
  type RecoverValue,
} from "../../protocols/nats/recover_value.ts";
import { decideStep, examineOldCluster, type Step } from "./recovery_step.ts";
import type { SpentValuesOptions } from "./spent_values.ts";

/** The time between two checks of the other nodes, in ms. */
const POLL_MS = 100;
/**
 * The time that the source waits for further nodes once it has a majority, in ms.
 * Their journals may make a recovery needless.
 */
const GRACE_MS = 2000;

/** A node that is about to start, and its surroundings. */
export interface RecoveryOptions extends SpentValuesOptions {
  /** The value of `--recover`. Its `id` is that of the source. */
  source: RecoverValue;
  nodeIds: readonly string[];
  /** Returns the announcements of all running nodes. */
  running(): readonly Presence[];
}

/** Says what a node with `--recover` waits for. */
export function describeWait(
  { missing, awaited, strangers }: RecoveryWait,
): string {
  const ids = awaited.join();
  const nodes = missing < awaited.length ? `${missing} more of ${ids}` : ids;
  const text = `waits for ${nodes} to start with the same --recover`;
  if (strangers.length === 0) return text;
  const others = joinWithAnd(strangers);
  return `${text}. Another cluster runs on ${others}: to give up its data, stop it, then use new directories there`;
}

/**
 * Prepares the journal of a node with `--recover` before the node starts. Nodes
 * other than the source keep their journals until the successor exists.
 */
export class Recovery {
  /** The fields that the recovery adds to the node's announcements. */
  readonly state: Pick<NodeState, "journal" | "recovery"> = {};
  readonly #options: RecoveryOptions;
  /** The state in the node's journal, if it has one. */
  readonly #stored: RaftState | undefined;
  /** The part of `GRACE_MS` that is left. */
  #graceLeftMs = GRACE_MS;
  /** The last line about waiting, which is not printed twice in a row. */
  #lastWaitText = "";

  /**
   * Reads the node's journal, without changing it.
   *
   * @throws {Error} The source's journal can't be read.
   */
  constructor(options: RecoveryOptions) {
    this.#options = options;
    const { id, source } = options;
    try {
      this.#stored = toRaftState(this.#read());
    } catch (error) {
      if (id === source.id) throw error; // any other node reports the error when it starts
    }
    const isOld = clusterNameOf(this.#stored?.cluster) === source.cluster;
    if (isOld) this.state.journal = this.#stored;
  }

  /**
   * Resolves when the node may start.
   *
   * @throws {Error} The source has no data, and no recovered cluster exists.
   */
  async prepare(): Promise<void> {
    const { id, source } = this.#options;
    const hasOldJournal = this.state.journal !== undefined;
    if (this.#stored && !hasOldJournal) {
      return this.#skipOtherCluster(this.#stored);
    }
    if (hasOldJournal || id === source.id) await this.#awaitDecision();
  }

  /**
   * Polls the other nodes until the next step is clear, and then takes that
   * step.
   */
  async #awaitDecision(): Promise<void> {
    const { id, source, running } = this.#options;
    while (true) {
      const nodes = running();
      const own = nodes.find((node) => node.id === id);
      if (own === undefined) return; // the node has been evicted
      const step = decideStep(own, source, nodes);
      this.state.recovery = typeof step === "object" ? step : undefined;
      const mayStart = this.#takeStep(step, own, nodes);
      if (mayStart) return;
      await delay(POLL_MS, undefined, { ref: false });
    }
  }

  /** Takes the step of one poll. Returns whether the node may start. */
  #takeStep(step: Step, own: Presence, nodes: readonly Presence[]): boolean {
    switch (step) {
      case "fail":
        throw new Error(
          `${this.#describeNoData()}: choose another node or directory, or leave it out`,
        );
      case "keep":
        this.#skip("the running nodes can elect a leader: leave it out");
        return true;
      case "spent":
        return true; // `SpentValues` has logged the reason
      case "join":
        this.#join();
        return true;
      case "soon":
        this.#graceLeftMs -= POLL_MS;
        return this.#graceLeftMs < 0 && this.#recoverIfSource(own, nodes);
      case "recover":
        return this.#recoverIfSource(own, nodes);
      default:
        this.#printWait(step);
        return false;
    }
  }

  /**
   * Creates the successor and returns `true` if this node is the source. The
   * other nodes keep polling until the successor exists.
   */
  #recoverIfSource(own: Presence, nodes: readonly Presence[]): boolean {
    const { id, source } = this.#options;
    if (id !== source.id) return false;
    // `own` comes first, so that an equally new journal doesn't count as newer.
    const suggested = examineOldCluster(source, [own, ...nodes])?.recover;
    // The suggested value, such as "n2@k3x9", names the node with the newest journal.
    this.#createSuccessor(suggested?.split("@")[0]);
    return true;
  }

  #printWait(wait: RecoveryWait): void {
    const prefix = this.state.journal ? "" : `${this.#describeNoData()}, and `;
    const text = prefix + describeWait(wait);
    if (text !== this.#lastWaitText) this.#options.print(text);
    this.#lastWaitText = text;
  }

  #describeNoData(): string {
    const { id, directory } = this.#options;
    return `--recover finds no data of ${id} in ${directory}`;
  }

  /** Logs why `--recover` has no effect. */
  #skip(reason: string): void {
    this.#options.print(`--recover has no effect, as ${reason}`);
  }

  /**
   * Logs that the journal doesn't belong to the cluster that `--recover` names.
   */
  #skipOtherCluster({ cluster, founders }: RaftState): void {
    const { id, source, running } = this.#options;
    const name = clusterNameOf(cluster);
    const reason = `the journal is of cluster ${name}, not ${source.cluster}`;
    if (findRecoverySource(founders)?.cluster === source.cluster) {
      this.#skip(`${reason}: the recovery is done, so leave it out`);
    } else if (id === source.id || isSpent(source, running())) {
      this.#skip(reason);
    } else {
      this.#skip(
        `${reason}: to give up its data for that of ${source.id}, start ${id} with a new directory and the same --recover`,
      );
    }
  }

  /** Sets the old journal aside, so that the node joins the successor without data. */
  #join(): void {
    if (!this.state.journal) {
      return this.#skip("the cluster has a new id: leave it out");
    }
    this.state.journal = undefined;
    this.#setAside();
  }

  /**
   * Replaces the node's journal with the first journal of the successor.
   *
   * @param newestNode The node with the newest journal, for the warning.
   */
  #createSuccessor(newestNode: string | undefined): void {
    const { id, nodeIds, print } = this.#options;
    const old = this.#read();
    this.#setAside(buildSuccessorJournal(old, id, nodeIds));
    this.state.journal = toRaftState(this.#read());
    const { lastIndex, lastTerm } = old.stored.log;
    const newer = newestNode === undefined || newestNode === id
      ? ""
      : `, although that of ${newestNode} is newer`;
    print(
      `warning: the cluster continues from this journal, which ends at entry ${lastIndex} of term ${lastTerm}${newer}. Acknowledged writes that only other nodes had are missing, and writes that were never acknowledged may take effect`,
    );
  }

  /** @param line The first line of the new journal, unless it is to be empty. */
  #setAside(line?: string): void {
    const { id, directory, print } = this.#options;
    const journal = journalsIn(directory)(id);
    try {
      journal.setAside(print, line);
    } finally {
      journal.unlock(); // the node's process needs the lock
    }
  }

  /** Reads the journal without changing it. */
  #read(): RaftStorage {
    const { id, directory, nodeIds } = this.#options;
    return openJournalCopy(journalsIn(directory)(id).read(), id, nodeIds);
  }
}
