/** Maelstrom's `echo`: replies with the value of the request. */
import type { AnyNode } from "../../core/node/node.ts";

/** Registers the handler of `echo`. The reply contains the request's field `echo`. */
export function echo(node: AnyNode): void {
  node.on("echo", ({ body: { echo } }) => ({ echo }));
}
