/**
 * Wraps the `setUp` function of a run's nodes, to change the data that they
 * expose to the page through `show`.
 */
import type { SimulationOptions } from "../../lib/testing/sim/mod.ts";
import { SetUpProcess } from "../../lib/testing/unit/simulated_process.ts";
import { replicaOf } from "./replica.ts";

type SetUp = SimulationOptions["setUp"];

/**
 * Returns a `setUp` that wraps the function which a node passes to `show`.
 *
 * @param setUp The original function that sets a node up.
 * @param replace Gets the node's function, and returns the one to use instead.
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
 * Returns a `setUp` whose Raft replicas show only their uncommitted entries, or
 * else their last entry, while the page doesn't display the logs. Copying all
 * entries would take most of the time of a snapshot.
 *
 * @param setUp The original function that sets a replica up.
 * @param isWanted Returns whether the page displays the logs.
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
