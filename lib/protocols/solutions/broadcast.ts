/** Maelstrom's `broadcast`: every message reaches all nodes. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { star } from "../peers/topology.ts";
import type { AnyNode } from "../../core/node/node.ts";
import { type GossipedSet, gossipedSet, type GossipSettings } from "./g_set.ts";

/** The goal: low latency, or few messages between nodes. */
export type BroadcastAim = "speed" | "thrift";

/**
 * Gossip settings for each aim. Both use a star, in which one node, the hub, relays
 * all updates. With 25 nodes, 100 ms between them and 100 operations/s, they achieve:
 * - speed: at most 0.4 s until all nodes have a message, 1.8 messages per operation
 * - thrift: at most 1.2 s, 0.75 messages per operation
 *
 * With thrift, `ackMs` is longer than the hub's delay, so that acknowledgements
 * travel with updates. If a message is lost, all nodes have its content after
 * 1.5 × `retryMs`, the hub's delay and two trips: just under 2 s.
 */
const SETTINGS: Readonly<Record<BroadcastAim, GossipSettings>> = {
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
   * The goal: low latency (`speed`), or few messages (`thrift`).
   *
   * @default {"speed"}
   */
  aim?: BroadcastAim;
}

/**
 * Registers the handlers of `broadcast`, `read` and `topology`. A node adds each
 * message to its set and replies at once. `Gossip` sends it to the other nodes.
 *
 * The node ignores Maelstrom's topology and uses a star. With one node in the
 * middle, a message needs at most two hops. If that hub fails, messages stop
 * spreading for about 4 s, and 4 s more for each successor that doesn't reply.
 *
 * A node that crashes loses the messages that it has not sent yet. It gets all
 * others back within 0.4 s of its first request, or 10 s after its `init`.
 */
export function broadcast(node: AnyNode, options: BroadcastOptions = {}): void {
  serveBroadcast(node, options);
}

/** Does the same as {@linkcode broadcast}, and returns the node's set of messages. */
export function serveBroadcast(
  node: AnyNode,
  options: BroadcastOptions = {},
): GossipedSet {
  const set = gossipedSet(node, SETTINGS[options.aim ?? "speed"]);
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
