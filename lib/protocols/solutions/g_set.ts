/** Maelstrom's `g-set`: a grow-only set. */
import { canonical } from "../../util/canonical.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { trusted } from "../../util/trusted.ts";
import { chunks, Gossip, type GossipOptions } from "../peers/gossip.ts";
import type { AnyNode } from "../../core/node/node.ts";

/** The gossip topology, acknowledgement delay and retry interval. */
export type GossipSettings = Pick<
  GossipOptions<unknown[]>,
  "topology" | "ackMs" | "retryMs"
>;

/** A grow-only set that nodes share by gossip. */
export interface GossipedSet {
  /** Adds an element, which can be any JSON value. */
  add(element: unknown): void;
  /** Returns all elements that this node knows. */
  elements(): unknown[];
}

/**
 * Creates a grow-only set that nodes share by `Gossip`.
 *
 * @param settings Overrides the default topology and timing of `Gossip`.
 */
export function gossipedSet(
  node: AnyNode,
  settings: GossipSettings = {},
): GossipedSet {
  /** The elements by canonical JSON, so that equal objects are stored once. */
  const elementsByJson = new Map<string, unknown>();
  const gossip = new Gossip<unknown[]>(
    node,
    trusted({
      merge(delta) {
        const added: unknown[] = [];
        for (const element of delta) {
          const key = canonical(element);
          if (elementsByJson.has(key)) continue;
          elementsByJson.set(key, element);
          added.push(element);
        }
        return added.length > 0 ? added : undefined;
      },
      join: (older, newer) => [...older, ...newer],
      split: chunks,
      full: () =>
        elementsByJson.size > 0 ? [...elementsByJson.values()] : undefined,
      ...settings,
    }),
  );
  return {
    add: (element) => gossip.add([element]),
    elements: () => [...elementsByJson.values()],
  };
}

/**
 * Registers the handlers of `add` and `read`. Both answer at once from the node's
 * own copy of the set, so they work during partitions. Nodes exchange new elements
 * by gossip.
 *
 * A node that crashes loses the elements that it has not gossiped yet, typically
 * the last 0.2 s of additions. After a restart, it recovers all other elements from
 * its peers.
 */
export function gSet(node: AnyNode): void {
  serveGSet(node);
}

/** Does the same as {@linkcode gSet}, and returns the set. */
export function serveGSet(node: AnyNode): GossipedSet {
  const set = gossipedSet(node);
  node.on("add", ({ body: { element } }) => {
    if (element === undefined) {
      throw new RpcError(
        ErrorCode.malformedRequest,
        "add: 'element' is missing",
      );
    }
    set.add(element);
    return {};
  });
  node.on("read", () => ({ value: set.elements() }));
  return set;
}
