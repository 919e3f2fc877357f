/** Maelstrom's `g-counter`: a grow-only counter. */
import type { AnyNode } from "../../core/node/node.ts";
import { serveCounter } from "./pn_counter.ts";

/**
 * Registers the handlers of `add` and `read`. This is `pnCounter`, except that it
 * refuses a negative `delta`.
 */
export function gCounter(node: AnyNode): void {
  serveCounter(node, 0);
}
