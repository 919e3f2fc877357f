/** Opens the clusters that one leak check needs, and closes them together. */
import { findNodeError } from "../../diagnosis/analysis/node_error.ts";
import type { LeakOptions } from "../sample.ts";
import type { LeakResult, NoVerdict } from "../verdict.ts";
import { Cluster } from "./cluster.ts";
import type { Meter } from "./meter.ts";
import type { Stop } from "./stop.ts";

/** The log, errors and stacks that are saved when the clusters close. */
export type Evidence = Pick<LeakResult, "log" | "errors" | "stacks">;

export class ClusterGroup {
  readonly #options: LeakOptions;
  readonly #meter: Meter;
  readonly #end: Stop;
  readonly #clusters: Cluster[] = [];
  #opening: Promise<Cluster> | undefined;

  /**
   * Creates a group that has no clusters yet.
   *
   * @param end The signal to stop when a node of any cluster fails.
   */
  constructor(options: LeakOptions, meter: Meter, end: Stop) {
    this.#options = options;
    this.#meter = meter;
    this.#end = end;
  }

  /** Adds a cluster on a machine of its own. Its nodes have not started yet. */
  open(): Promise<Cluster> {
    this.#opening = this.#create();
    return this.#opening;
  }

  async #create(): Promise<Cluster> {
    const machine = await this.#options.openMachine(this.#options);
    const fail = (reason: NoVerdict) => this.#end.stop(reason);
    const cluster = new Cluster(this.#options, machine, this.#meter, fail);
    this.#clusters.push(cluster);
    return cluster;
  }

  /** Stops all clusters, and returns the evidence that a verdict may need. */
  async close(): Promise<Evidence> {
    // Wait for a cluster that is still opening, so that it gets closed too.
    // If opening fails, the caller that asked for the cluster gets the error.
    await this.#opening?.catch(() => {});
    const log = this.#clusters[0]?.log ?? [];
    const errors = this.#clusters.map((cluster) => cluster.errors)
      .find(findNodeError);
    let stacks: Evidence["stacks"];
    for (const cluster of this.#clusters.toReversed()) {
      const ownStacks = await cluster.stopAndTakeStacks();
      stacks ??= ownStacks;
      await cluster.close();
    }
    return { log, errors, stacks };
  }
}
