/**
 * `gyre up --recover`: a Raft cluster that can't elect a leader any more
 * continues from the journal of one node, under a new cluster id.
 *
 * The value of `--recover` names that node (the "source") and the failed
 * cluster (the "old cluster"). The new cluster is the "successor". A "stranger"
 * is a node that runs in any cluster but the old one. Each value is meant for
 * one failure, and is "spent" once the cluster has served clients again.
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
import {
  clusterOf,
  examineClusters,
  type RaftCluster,
  recoverySourceOf,
} from "../../protocols/nats/election.ts";
import type {
  NodeState,
  Presence,
  RecoveryWait,
} from "../../protocols/nats/presence.ts";
import {
  isSpent,
  type RecoverValue,
} from "../../protocols/nats/recover_value.ts";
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

/** Examines the old cluster as if the waiting nodes had started with their journals. */
function examineOldCluster(
  { cluster }: RecoverValue,
  running: readonly Presence[],
): RaftCluster | undefined {
  const started = running.map(({ journal: raft, ...node }) =>
    raft ? { ...node, replica: { raft, pendingRpcs: 0, ageMs: 0 } } : node
  );
  return examineClusters(started).find(({ id }) => id === cluster);
}

/** The next step of a node with `--recover`. */
type Step =
  /** The old cluster can elect a leader, so the node keeps its journal. */
  | "keep"
  /** A successor runs already, and the node joins it. */
  | "join"
  /** The value was for an earlier failure. */
  | "spent"
  /** The source may found the successor. */
  | "recover"
  /** The source may found the successor once `GRACE_MS` has passed. */
  | "soon"
  /** All nodes run, and neither the source's data nor a successor exists. */
  | "fail"
  | RecoveryWait;

/**
 * Decides the next step of a node that has a journal of the old cluster, or of
 * a source that has no data.
 */
export function stepOf(
  own: Presence,
  source: RecoverValue,
  running: readonly Presence[],
): Step {
  const { cluster } = source;
  if (examineOldCluster(source, running)?.canElect) return "keep";
  if (isSpent(source, [own])) return "spent";
  const hasSuccessor = running.some((node) =>
    recoverySourceOf(node)?.cluster === cluster
  );
  if (hasSuccessor) return "join";
  return own.journal
    ? stepWithJournal(own, source, running)
    : stepWithoutJournal(own, source, running);
}

/**
 * Decides the next step of a source that has no data. Such a source can only
 * join another cluster.
 */
function stepWithoutJournal(
  own: Presence,
  source: RecoverValue,
  running: readonly Presence[],
): Step {
  const strangers = findStrangers(own, source, running);
  if (strangers.length > 0) return "join";
  const awaited = findUnreported(own, running);
  const missing = awaited.length;
  return missing > 0 ? { missing, awaited, strangers } : "fail";
}

/** Decides for a node of the old cluster. A recovery needs the consent of the source and a majority. */
function stepWithJournal(
  own: Presence,
  source: RecoverValue,
  running: readonly Presence[],
): Step {
  const { nodeIds } = own;
  const { cluster, number } = source;
  const strangers = findStrangers(own, source, running);
  // A node with a journal consents by having the same `--recover`. A node
  // without data has nothing to lose, so it consents by waiting to join.
  const consents = (node: Presence) =>
    node.journal
      ? node.source?.cluster === cluster && node.source.number === number
      : node.id !== source.id && Boolean(node.replica?.waiting);
  const awaited = nodeIds.filter((id) => !runsAs(running, id, consents));
  if (awaited.includes(source.id)) {
    return { missing: 1, awaited: [source.id], strangers };
  }
  // A majority suffices, so a minority of the nodes may stay away.
  const minority = Math.floor((nodeIds.length - 1) / 2);
  const missing = awaited.length - minority;
  if (missing > 0) return { missing, awaited, strangers };
  return findUnreported(own, running).length > 0 ? "soon" : "recover";
}

/** Returns the ids of the other nodes that have not yet announced their data. */
function findUnreported(own: Presence, running: readonly Presence[]): string[] {
  const hasReported = (node: Presence) =>
    node.id === own.id || Boolean(node.replica || node.journal);
  return own.nodeIds.filter((id) => !runsAs(running, id, hasReported));
}

/** Returns the ids of the nodes that run in a cluster other than the old one. */
function findStrangers(
  { nodeIds }: Presence,
  { cluster }: RecoverValue,
  running: readonly Presence[],
): string[] {
  // A node whose cluster is still unknown is no stranger.
  const isInOtherCluster = (node: Presence) =>
    (clusterOf(node) ?? cluster) !== cluster;
  return nodeIds.filter((id) => runsAs(running, id, isInOtherCluster));
}

/** Whether a running node has this id and passes the test. */
function runsAs(
  running: readonly Presence[],
  id: string,
  test: (node: Presence) => boolean,
): boolean {
  return running.some((node) => node.id === id && test(node));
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
    const { id, source, directory, running, print } = this.#options;
    const noData = `--recover finds no data of ${id} in ${directory}`;
    const prefix = this.state.journal ? "" : `${noData}, and `;
    let graceMs = GRACE_MS;
    let logged = "";
    while (true) {
      const nodes = running();
      const own = nodes.find((node) => node.id === id);
      if (own === undefined) return; // the node has been evicted
      const step = stepOf(own, source, nodes);
      this.state.recovery = typeof step === "object" ? step : undefined;
      switch (step) {
        case "fail":
          throw new Error(
            `${noData}: choose another node or directory, or leave it out`,
          );
        case "keep":
          return this.#skip(
            "the running nodes can elect a leader: leave it out",
          );
        case "spent":
          return; // `SpentValues` has logged the reason
        case "join":
          return this.#join();
        case "soon":
        case "recover": {
          graceMs -= POLL_MS;
          const isDue = step === "recover" || graceMs < 0;
          // The other nodes keep polling until the successor exists.
          if (id !== source.id || !isDue) break;
          const newest = examineOldCluster(source, [own, ...nodes])?.recover;
          return this.#createSuccessor(newest);
        }
        default: {
          const text = prefix + describeWait(step);
          if (text !== logged) print(text);
          logged = text;
        }
      }
      await delay(POLL_MS, undefined, { ref: false });
    }
  }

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
    const { id, directory, print } = this.#options;
    if (!this.state.journal) {
      return this.#skip("the cluster has a new id: leave it out");
    }
    this.state.journal = undefined;
    journalsIn(directory)(id).setAside(print);
  }

  /**
   * Replaces the node's journal with the first journal of the successor.
   *
   * @param newest The value of `--recover` ("NODE@…") that would name the
   * newest journal, for the warning.
   */
  #createSuccessor(newest: string | undefined): void {
    const { id, directory, nodeIds, print } = this.#options;
    const old = this.#read();
    journalsIn(directory)(id).setAside(
      print,
      buildSuccessorJournal(old, id, nodeIds),
    );
    this.state.journal = toRaftState(this.#read());
    const { lastIndex, lastTerm } = old.stored.log;
    const newestNode = newest?.split("@")[0];
    const newer = newestNode === undefined || newestNode === id
      ? ""
      : `, although that of ${newestNode} is newer`;
    print(
      `warning: the cluster continues from this journal, which ends at entry ${lastIndex} of term ${lastTerm}${newer}. Acknowledged writes that only other nodes had are missing, and writes that were never acknowledged may take effect`,
    );
  }

  /** Reads the journal without changing it. */
  #read(): RaftStorage {
    const { id, directory, nodeIds } = this.#options;
    return openJournalCopy(journalsIn(directory)(id).read(), id, nodeIds);
  }
}
