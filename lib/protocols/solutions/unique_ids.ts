/** Maelstrom's `unique-ids`: ids that are unique in the whole cluster. */
import type { AnyNode } from "../../core/node/node.ts";

/**
 * Registers the handler of `generate`. An id consists of the node's id, a random
 * number drawn at start-up, and a counter. Nodes don't coordinate, so partitions
 * have no effect. The random number keeps a restarted node from repeating ids. It
 * has 64 bits, so a collision becomes likely only after about four billion
 * restarts. Ids are not globally ordered, and they are predictable.
 */
export function uniqueIds(node: AnyNode): void {
  const incarnation = draw32Bits(node) + draw32Bits(node);
  let count = 0;
  node.on(
    "generate",
    () => ({ id: `${node.nodeId}-${incarnation}-${count++}` }),
  );
}

/** Returns 32 random bits in base 36, which keeps ids short. */
function draw32Bits(node: AnyNode): string {
  return Math.floor(node.random() * 2 ** 32).toString(36);
}
