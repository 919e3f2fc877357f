/**
 * A value of `--recover` is for one failure. The values of a cluster are numbered,
 * so one number for each cluster says which of them are spent.
 */
import { join } from "node:path";
import { FileJournal } from "../../protocols/raft/file_journal.ts";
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

/** A node with a journal, and the value that it was started with. */
export interface SpentValuesOptions {
  id: string;
  /** The directory of the journals. */
  directory: string;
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
  /** The numbers for the node's announcements. */
  readonly numbers: Spent = {};
  readonly #options: SpentValuesOptions;
  readonly #path: string;
  #isExplained = false;

  /**
   * Reads the spent values from the node's directory.
   *
   * @throws {Error} The file can't be read, and the cluster might continue from this node.
   */
  constructor(options: SpentValuesOptions) {
    const { id, directory, source } = this.#options = options;
    this.#path = join(directory, `${id}.spent`);
    try {
      const [line = "{}"] = new FileJournal(this.#path).read();
      Object.assign(this.numbers, JSON.parse(line));
    } catch (error) {
      if (source?.id !== id) return; // it gets the numbers from the others again
      const { message } = error as Error;
      throw new Error(
        `--recover can't read ${this.#path} (${message}): leave the option out, or remove the file if the value is for the present failure`,
      );
    }
  }

  /** Spends the node's value if its cluster serves, and copies the numbers of other nodes. */
  observe(own: Presence, running: readonly Presence[]): void {
    for (const { spent } of trustedNodes(own, running)) this.#add(spent);
    const { source, print } = this.#options;
    if (source === undefined || this.#isExplained) return;
    // `gyre status` prints a number only after the one before it is spent.
    const { cluster, number } = source;
    const last = seesServing(own, source, running) ? number : number - 1;
    this.#add({ [cluster]: last });
    if (!isSpent(source, [{ spent: this.numbers }])) return;
    this.#isExplained = true;
    const value = formatRecoverValue(source);
    print(
      `--recover ${value} is spent, because the cluster has served since it was given. It has no effect any more: leave it out. After another failure, gyre status prints a new value`,
    );
  }

  #add(numbers: Spent = {}): void {
    const higher = Object.entries(numbers)
      .filter(([cluster, number]) => number > (this.numbers[cluster] ?? 0));
    if (higher.length === 0) return;
    Object.assign(this.numbers, Object.fromEntries(higher));
    try {
      new FileJournal(this.#path).replace(JSON.stringify(this.numbers));
    } catch (error) {
      const { message } = error as Error;
      this.#options.print(
        `can't write ${this.#path} (${message}): remove --recover from all nodes, as it could act again after a restart`,
      );
    }
  }
}

/**
 * Returns the nodes whose numbers a node copies. A successor that serves has spent
 * its value, but an old member still needs that value to join. So a node that may
 * be such a member copies nothing that may come from a successor.
 */
function trustedNodes(
  own: Presence,
  running: readonly Presence[],
): readonly Presence[] {
  if (own.replica?.raft?.leader || own.source?.id === own.id) return running;
  // A node that is still starting may be in any cluster.
  const isKnown = ({ replica, journal }: Presence) => replica ?? journal;
  const cluster = own.journal ? own.source?.cluster : clusterOf(own);
  const hasSuccessor = cluster !== undefined &&
    running.some((node) => recoverySourceOf(node)?.cluster === cluster);
  return isKnown(own) && !hasSuccessor ? running.filter(isKnown) : [];
}

/** Whether a node sees the cluster of a value serve, or is in a successor that serves. */
function seesServing(
  own: Presence,
  { cluster }: RecoverValue,
  running: readonly Presence[],
): boolean {
  // The node knows its leader up to a second before the others announce theirs.
  // A successor has a leader before it has enough members to serve.
  const { leader, log } = own.replica?.raft ?? {};
  const size = log?.members.length ?? 0;
  if (leader && 2 * size > own.nodeIds.length) {
    if ([clusterOf(own), recoverySourceOf(own)?.cluster].includes(cluster)) {
      return true;
    }
  }
  return examineClusters(running).some(({ id, serves }) =>
    serves && id === cluster
  );
}
