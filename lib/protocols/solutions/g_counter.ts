/** Maelstrom's `g-counter`: a grow-only counter. */
import type { AnyNode } from "../../core/node/node.ts";
import { serveCounter } from "./pn_counter.ts";

/**
 * Registers the handlers of `add` and `read`. The counter works like `pnCounter`,
 * but rejects a negative `delta`.
 */
export function gCounter(node: AnyNode): void {
  const minDelta = 0;
  serveCounter(node, minDelta);
}
