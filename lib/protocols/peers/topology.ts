/** Topologies: which nodes gossip with each other. */
import { optionsOrEmpty } from "../../util/call_form.ts";
import { FORMS } from "./call_forms.ts";

/** The peers that a node gossips with, and how long the node batches updates. */
export interface GossipPeers {
  /** The ids of the peers. */
  peers: readonly string[];
  /**
   * The time for which the node collects updates before it sends them, in ms.
   * Must be between 1 ms and 24 days.
   */
  delayMs: number;
}

/**
 * Returns the peers of a node. Updates reach all nodes if the resulting graph
 * is connected. While some nodes are unreachable, {@linkcode Gossip} calls the
 * topology again with only the reachable nodes, and adds the peers it returns.
 * A topology must be synchronous.
 */
export type Topology = (
  nodeId: string,
  nodeIds: readonly string[],
) => GossipPeers;

/** Options of {@linkcode star}. */
export interface StarOptions {
  /**
   * Number of hubs. The message count grows in proportion. If the only hub
   * fails, updates stall for a few seconds until another node replaces it.
   * Additional hubs avoid that stall.
   *
   * @default {1}
   */
  hubs?: number;
  /**
   * The time for which a hub collects updates, in ms.
   * Must be between 1 ms and 24 days.
   *
   * @default {200}
   */
  hubDelayMs?: number;
  /**
   * The time for which the other nodes collect updates, in ms.
   * Must be between 1 ms and 24 days.
   *
   * @default {1}
   */
  leafDelayMs?: number;
}

/**
 * Creates the topology with the fewest messages. All nodes send their updates
 * to the first node, the hub, which forwards them in batches to all other
 * nodes. An update takes at most two hops, plus `leafDelayMs` and `hubDelayMs`.
 * While the hub is unreachable, the next reachable node replaces it. With
 * several hubs, each of the first `hubs` nodes plays this role.
 *
 * @example
 * ```ts
 * import { star } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * const topology = star({ hubDelayMs: 200 });
 * const nodes = ["n0", "n1", "n2"];
 * assertEquals(topology("n0", nodes), { peers: ["n1", "n2"], delayMs: 200 });
 * assertEquals(topology("n2", nodes), { peers: ["n0"], delayMs: 1 });
 * ```
 *
 * @param options The number of hubs, and the delays.
 */
export function star(options: StarOptions = {}): Topology {
  FORMS.star.check(arguments);
  const { hubs = 1, hubDelayMs = 200, leafDelayMs = 1 } = optionsOrEmpty(
    options,
  );
  return (nodeId, nodeIds) => {
    const isHub = nodeIds.indexOf(nodeId) < hubs;
    const peers = isHub ? nodeIds : nodeIds.slice(0, hubs);
    return {
      peers: peers.filter((id) => id !== nodeId),
      delayMs: isHub ? hubDelayMs : leafDelayMs,
    };
  };
}
