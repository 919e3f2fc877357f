/** Maelstrom's `pn-counter`: a counter that can be increased and decreased. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { Gossip } from "../peers/gossip.ts";
import { star } from "../peers/topology.ts";
import { show } from "../../core/rpc/message.ts";
import type { AnyNode } from "../../core/node/node.ts";

/** The sums of all increases and of all decreases, by node and incarnation. Both sums only grow. */
type Counts = Record<string, readonly [up: number, down: number]>;

/** The time for which nodes collect updates, in ms. All nodes have an update within 1 s. */
const DELAY_MS = 300;

/**
 * Registers the handlers of `add` and `read`. Both answer at once from the node's
 * own copy, so they work during partitions. Nodes exchange updates by gossip.
 *
 * Each node has two sums of its own, for increases and decreases. Only that node
 * changes them, and they only grow. Of two copies the higher one is therefore the
 * newer one, in whatever order updates arrive. The counter's value is the total of
 * all increases minus that of all decreases.
 *
 * A restarted node has lost its sums and begins new ones. The `add` requests of
 * the last 0.3 s before a crash may be lost. Each restart adds two numbers to the
 * state. A `delta` that is not an integer gets error 12.
 */
export function pnCounter(node: AnyNode): void {
  counter(node);
}

/**
 * Registers the handlers of a counter.
 *
 * @param lowest The lowest accepted `delta`, if there is a limit.
 * @returns A function that returns the counter's value, as far as this node knows.
 */
export function counter(node: AnyNode, lowest?: number): () => number {
  const incarnation = node.random();
  const counts = new Map<string, readonly [number, number]>();
  const gossip = new Gossip<Counts>(node, {
    merge(delta) {
      const updated = Object.entries(delta).filter(([key, [up, down]]) => {
        const [knownUp, knownDown] = counts.get(key) ?? [0, 0];
        if (up <= knownUp && down <= knownDown) return false;
        counts.set(key, [Math.max(up, knownUp), Math.max(down, knownDown)]);
        return true;
      });
      return updated.length > 0 ? Object.fromEntries(updated) : undefined;
    },
    // `b` is newer, so its sums are at least as high.
    join: (a, b) => ({ ...a, ...b }),
    full: () => counts.size > 0 ? Object.fromEntries(counts) : undefined,
    topology: star({ hubDelayMs: DELAY_MS, leafDelayMs: DELAY_MS }),
  });
  node.on("add", ({ body: { delta } }) => {
    const by = delta as number;
    if (!Number.isSafeInteger(by) || by < (lowest ?? by)) {
      const range = lowest === undefined ? "" : ` from ${lowest}`;
      throw new RpcError(
        ErrorCode.malformedRequest,
        `add: 'delta' must be an integer${range}, got ${show(delta)}`,
      );
    }
    const own = `${node.nodeId} ${incarnation}`;
    const [up, down] = counts.get(own) ?? [0, 0];
    gossip.add({ [own]: by > 0 ? [up + by, down] : [up, down - by] });
    return {};
  });
  const valueNow = () => {
    let value = 0;
    for (const [up, down] of counts.values()) value += up - down;
    return value;
  };
  node.on("read", () => ({ value: valueNow() }));
  return valueNow;
}
