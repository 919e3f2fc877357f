/** Reads the log that a replica has on its disk while it is down. */
import { idOf } from "../../lib/node/node.ts";
import { Simulation, type SimulationOptions } from "../../lib/sim/mod.ts";
import type { ReplicaSnapshot } from "../../lib/sim/scenarios/replica_snapshot.ts";
import { withShow } from "./processes.ts";

/**
 * Returns the last state of a replica before a crash. Snapshots have no state of a
 * process that has ended, so the run is repeated up to the crash.
 *
 * @param options The run, with its interventions.
 * @param id The node.
 * @param atMs The time of the crash.
 * @param alive Called regularly.
 */
export async function stateAtCrash(
  options: SimulationOptions,
  id: string,
  atMs: number,
  alive: () => void,
): Promise<ReplicaSnapshot | undefined> {
  const processes: { id: () => string | undefined; show: () => unknown }[] = [];
  const setUp = withShow(options.setUp, (show, node) => {
    processes.push({ id: () => idOf(node), show });
    return show;
  });
  const simulation = new Simulation({ ...options, setUp });
  while (simulation.nowMs < atMs && simulation.result === undefined) {
    await simulation.runUntil({
      atMs: Math.min(atMs, simulation.nowMs + 5000),
    });
    alive();
  }
  return processes.findLast((one) => one.id() === id)?.show() as
    | ReplicaSnapshot
    | undefined;
}
