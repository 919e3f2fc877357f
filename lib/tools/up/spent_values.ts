/**
 * Keeps an old value of `gyre up --recover` from causing a second recovery.
 *
 * A value names a failed Raft cluster, the node to continue from, and a number
 * that grows with each failure of that cluster. The value is "spent" once the
 * cluster, or the "successor" that the recovery creates, has served clients. So
 * the highest spent number of each cluster is all that must be stored.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  replaceDurably,
  unlessMissing,
} from "../../protocols/raft/durable_files.ts";
import {
  clusterOf,
  examineClusters,
  recoverySourceOf,
} from "../../protocols/nats/election.ts";
import type { Presence } from "../../protocols/nats/presence.ts";
import {
  formatRecoverValue,
  isSpent,
  type RecoverValue,
  type Spent,
} from "../../protocols/nats/recover_value.ts";
import { errorMessage } from "../../util/describe_error.ts";

/** Options of {@linkcode SpentValues}. */
export interface SpentValuesOptions {
  /** The node's id. */
  id: string;
  /** The directory of the journals. */
  directory: string;
  /** The node's value of `--recover`, if it has one. */
  source: RecoverValue | undefined;
  /** Prints a line about the node. */
  print(text: string): void;
}

/**
 * Keeps the spent values that a node knows, in the file `ID.spent` beside its
 * journal. Nodes without `--recover` keep them too: they may get an old value
 * later, or be the only ones to remember it after a disk is lost.
 */
export class SpentValues {
  /**
   * The highest spent number of each cluster, which the node announces to the
   * others.
   */
  readonly numbers: Spent = {};
  readonly #options: SpentValuesOptions;
  readonly #path: string;
  /** Whether the log has said that the node's value is spent. */
  #isExplained = false;

  /**
   * Reads the spent values from the node's directory.
   *
   * @throws {Error} The file can't be read, and the cluster might continue from this node.
   */
  constructor(options: SpentValuesOptions) {
    this.#options = options;
    const { id, directory, source } = options;
    this.#path = join(directory, `${id}.spent`);
    try {
      const text = unlessMissing(() => readFileSync(this.#path, "utf8"));
      Object.assign(this.numbers, JSON.parse(text ?? "{}"));
    } catch (error) {
      if (source?.id !== id) return; // the other nodes will supply the numbers
      const message = errorMessage(error);
      throw new Error(
        `--recover can't read ${this.#path} (${message}): leave the option out, or remove the file if the value is for the present failure`,
      );
    }
  }

  /**
   * Copies the spent numbers of other nodes, and marks this node's own value as
   * spent if its cluster serves. Changes are written to the file.
   */
  observe(own: Presence, running: readonly Presence[]): void {
    for (const { spent } of trustedNodes(own, running)) this.#raise(spent);
    const { source, print } = this.#options;
    if (source === undefined || this.#isExplained) return;
    // `gyre status` suggests a number only after the previous number is spent,
    // so `number - 1` is spent in any case.
    const { cluster, number } = source;
    const hasServed = isServing(own, source, running);
    this.#raise({ [cluster]: hasServed ? number : number - 1 });
    if (!isSpent(source, [{ spent: this.numbers }])) return;
    this.#isExplained = true;
    const value = formatRecoverValue(source);
    print(
      `--recover ${value} is spent, because the cluster has served since it was given. It has no effect any more: leave it out. After another failure, gyre status prints a new value`,
    );
  }

  /**
   * Raises the stored numbers to the given ones, and rewrites the file if any
   * has changed.
   */
  #raise(numbers: Spent = {}): void {
    const higher = Object.entries(numbers)
      .filter(([cluster, number]) => number > (this.numbers[cluster] ?? 0));
    if (higher.length === 0) return;
    Object.assign(this.numbers, Object.fromEntries(higher));
    try {
      replaceDurably(this.#path, `${JSON.stringify(this.numbers)}\n`);
    } catch (error) {
      const message = errorMessage(error);
      this.#options.print(
        `can't write ${this.#path} (${message}): remove --recover from all nodes, as it could act again after a restart`,
      );
    }
  }
}

/**
 * Returns the nodes whose numbers `own` may copy. A successor that serves has
 * spent its value, but a member of the old cluster still needs that value to
 * join. So a node that may be such a member copies nothing that may come from a
 * successor.
 */
function trustedNodes(
  own: Presence,
  running: readonly Presence[],
): readonly Presence[] {
  const hasLeader = Boolean(own.replica?.raft?.leader);
  const isSource = own.source?.id === own.id;
  // Neither of these has to join a successor.
  if (hasLeader || isSource) return running;
  if (!hasReported(own) || seesSuccessor(own, running)) return [];
  return running.filter(hasReported);
}

/**
 * Whether a node has announced its data. Until then, it may be in any cluster,
 * including a successor.
 */
function hasReported({ replica, journal }: Presence): boolean {
  return Boolean(replica || journal);
}

/** Whether a running node is in a successor of the cluster of `own`. */
function seesSuccessor(own: Presence, running: readonly Presence[]): boolean {
  // A node announces its journal while `--recover` delays its start. Its cluster
  // is then the one that `--recover` names.
  const cluster = own.journal ? own.source?.cluster : clusterOf(own);
  if (cluster === undefined) return false;
  return running.some((node) => recoverySourceOf(node)?.cluster === cluster);
}

/**
 * Whether the cluster that a value names serves clients, or `own` is in a
 * successor that does.
 */
function isServing(
  own: Presence,
  { cluster }: RecoverValue,
  running: readonly Presence[],
): boolean {
  // Check the node's own state first, because it knows its leader up to a
  // second before the others announce theirs.
  const isInClusterOrSuccessor = clusterOf(own) === cluster ||
    recoverySourceOf(own)?.cluster === cluster;
  if (isInClusterOrSuccessor && hasLeaderAndMajority(own)) return true;
  return examineClusters(running).some(({ id, serves }) =>
    serves && id === cluster
  );
}

/**
 * Whether a node's own state shows that its cluster serves. A leader alone is
 * not enough: a successor serves only once a majority has joined.
 */
function hasLeaderAndMajority({ replica, nodeIds }: Presence): boolean {
  const raft = replica?.raft;
  if (!raft?.leader || !raft.log) return false;
  return raft.log.members.length > nodeIds.length / 2;
}
