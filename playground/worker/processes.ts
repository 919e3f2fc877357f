/** Adapts the nodes of a run to the page. */
import type { SimulationOptions } from "../../lib/testing/sim/mod.ts";
import { SetUpProcess } from "../../lib/testing/unit/simulated_process.ts";
import { replicaOf } from "./replica.ts";

type SetUp = SimulationOptions["setUp"];

/**
 * Replaces the function that a node passes to `show`.
 *
 * @param setUp Sets a node up.
 * @param replace Returns the function to call instead.
 */
export function withShow(
  setUp: SetUp,
  replace: (fn: () => unknown, node: Parameters<SetUp>[0]) => () => unknown,
): SetUp {
  return (node, process) => {
    const { random, wallNow, journal } = process;
    const show = (fn: () => unknown) => process.show(replace(fn, node));
    setUp(node, new SetUpProcess({ random, wallNow, journal, show }));
  };
}

/**
 * Removes committed entries of Raft's log from snapshots while nobody sees them,
 * except the last one. They would take most of the time of a snapshot.
 *
 * @param setUp Sets a replica up.
 * @param isWanted Whether the entries are visible.
 */
export function withoutEntries(setUp: SetUp, isWanted: () => boolean): SetUp {
  return withShow(setUp, (fn) => () => {
    const shown = replicaOf({ shown: fn() });
    if (shown === undefined || isWanted()) return shown;
    const first = Math.min(shown.commitIndex + 1, shown.lastIndex);
    return {
      ...shown,
      entries: shown.entries.filter(({ index }) => index >= first),
    };
  });
}
