/**
 * Finds out which Raft log a node has on its disk while it is down, so that the
 * page can still show that log.
 */
import { idOf } from "../../lib/core/node/hooks.ts";
import {
  type Intervention,
  Simulation,
  type SimulationOptions,
  type Snapshot,
} from "../../lib/testing/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/testing/sim/scenarios/replica_snapshot.ts";
import type { PastFault } from "../panels.ts";
import { withShow } from "./processes.ts";
import type { DiskStates } from "./raft_logs.ts";
import { replicaOf } from "./replica.ts";

/**
 * While a run is repeated, `alive` is called after this much simulated time, in
 * ms.
 */
const SLICE_MS = 5000;

/** Computes and caches the state that each crashed replica has on its disk. */
export class Disks {
  readonly #options: SimulationOptions;
  readonly #alive: () => void;
  /** The states at crashes, by the trace line of the crash. */
  readonly #states = new Map<number, ReplicaSnapshot | undefined>();

  /**
   * @param alive Called regularly during long work, to show that the worker
   * isn't stuck.
   */
  constructor(options: SimulationOptions, alive: () => void) {
    this.#options = options;
    this.#alive = alive;
  }

  /** Returns the states of the nodes that are down or restarting, by id. */
  async at(
    { nodes, nowMs }: Snapshot,
    faults: readonly PastFault[],
    interventions: readonly Intervention[],
  ): Promise<DiskStates> {
    const states = new Map<string, ReplicaSnapshot | undefined>();
    for (const { id } of nodes.filter(({ shown }) => shown === undefined)) {
      const crash = faults.findLast(({ kind, node, fromMs }) =>
        kind === "crash" && node === id && fromMs <= nowMs
      );
      if (crash === undefined) continue;
      if (!this.#states.has(crash.line)) {
        const options = { ...this.#options, interventions };
        this.#states.set(
          crash.line,
          await simulateUntilCrash(options, id, crash.fromMs, this.#alive),
        );
      }
      states.set(id, this.#states.get(crash.line));
    }
    return states;
  }

  /** Discards the states. Call it when the run has changed. */
  forget(): void {
    this.#states.clear();
  }
}

/**
 * Returns the last state of a replica before a crash. Snapshots have no state
 * of a process that has ended, so the run is repeated up to the crash.
 *
 * @param options The run, with its interventions.
 * @param alive Called regularly, to show that the worker isn't stuck.
 */
async function simulateUntilCrash(
  options: SimulationOptions,
  id: string,
  atMs: number,
  alive: () => void,
): Promise<ReplicaSnapshot | undefined> {
  const processes: { getId: () => string | undefined; show: () => unknown }[] =
    [];
  const setUp = withShow(options.setUp, (show, node) => {
    // A node learns its id only later, from `init`.
    processes.push({ getId: () => idOf(node), show });
    return show;
  });
  const simulation = new Simulation({ ...options, setUp });
  while (simulation.nowMs < atMs && simulation.result === undefined) {
    await simulation.runUntil({
      atMs: Math.min(atMs, simulation.nowMs + SLICE_MS),
    });
    alive();
  }
  const last = processes.findLast((process) => process.getId() === id);
  return replicaOf({ shown: last?.show() });
}
