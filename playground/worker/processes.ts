/** Adapts the nodes of a run to the page. */
import type { SimulationOptions } from "../../lib/sim/mod.ts";
import { SetUpProcess } from "../../lib/testing/simulated_process.ts";
import type { ReplicaSnapshot } from "../../lib/sim/scenarios/replica_snapshot.ts";

type SetUp = SimulationOptions["setUp"];

/**
 * Removes all but the last entry of Raft's log from snapshots while nobody sees them. They
 * would take most of the time of a snapshot.
 *
 * @param setUp Sets a replica up.
 * @param isWanted Whether the entries are visible.
 */
export function withoutEntries(setUp: SetUp, isWanted: () => boolean): SetUp {
  return (node, process) => {
    const { random, wallNow, journal } = process;
    const show = (fn: () => unknown) =>
      process.show(() => {
        const shown = fn() as ReplicaSnapshot | undefined;
        return shown && !isWanted()
          ? { ...shown, entries: shown.entries.slice(-1) }
          : shown;
      });
    setUp(node, new SetUpProcess({ random, wallNow, journal, show }));
  };
}
