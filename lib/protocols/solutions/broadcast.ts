/** Maelstrom's `broadcast`: every message reaches all nodes. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { star } from "../peers/topology.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { type GossipedSet, gossipedSet, type GossipSettings } from "./g_set.ts";

/**
 * The optimization goal: low latency (`speed`), or few messages between nodes
 * (`thrift`).
 */
export type BroadcastAim = "speed" | "thrift";

/**
 * Gossip settings for each aim. Both use a star, in which one node, the hub, relays
 * all updates. With 25 nodes, 100 ms between them and 100 operations/s, they achieve:
 * - speed: at most 0.4 s until all nodes have a value, 1.8 network messages per operation
 * - thrift: at most 1.2 s, 0.75 network messages per operation
 *
 * With `thrift`, `ackMs` is longer than the hub's delay, so that acknowledgements
 * piggyback on updates. A lost update still reaches all nodes in just under 2 s:
 * the sum of 1.5 × `retryMs`, the hub's delay and two network hops.
 */
const SETTINGS_BY_AIM: Readonly<Record<BroadcastAim, GossipSettings>> = {
  speed: { topology: star({ hubDelayMs: 200, leafDelayMs: 1 }) },
  thrift: {
    topology: star({ hubDelayMs: 500, leafDelayMs: 500 }),
    ackMs: 610,
    retryMs: 860,
  },
};

/** Options of {@linkcode broadcast}. */
export interface BroadcastOptions {
  /**
   * Whether to optimize for low latency (`speed`) or for few messages (`thrift`).
   *
   * @default {"speed"}
   */
  aim?: BroadcastAim;
}

/**
 * Registers the handlers of `broadcast`, `read` and `topology`. A node adds each
 * message to its set and replies at once. `Gossip` spreads the message to the other
 * nodes.
 *
 * The node ignores Maelstrom's topology and uses a star, in which a message needs
 * at most two hops. If the hub fails, messages stop spreading for about 4 s, until
 * the next node takes over. Each unresponsive successor adds another 4 s.
 *
 * A node that crashes loses the messages that it has not sent yet. After a restart,
 * it recovers all other messages from its peers within 0.4 s of its first request,
 * or 10 s after its `init` if no request arrives.
 */
export function broadcast(node: AnyNode, options: BroadcastOptions = {}): void {
  serveBroadcast(node, options);
}

/** Does the same as {@linkcode broadcast}, and returns the node's set of messages. */
export function serveBroadcast(
  node: AnyNode,
  options: BroadcastOptions = {},
): GossipedSet {
  const set = gossipedSet(node, SETTINGS_BY_AIM[options.aim ?? "speed"]);
  node.on("broadcast", ({ body: { message } }) => {
    if (message === undefined) {
      throw new RpcError(
        ErrorCode.malformedRequest,
        "broadcast: 'message' is missing",
      );
    }
    set.add(message);
    return {};
  });
  node.on("read", () => ({ messages: set.elements() }));
  node.on("topology", () => ({}));
  return set;
}
