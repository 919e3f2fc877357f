/** A user's module for `--node`, whose code a test chooses. */
import type { Node } from "../../../../lib/core/node/node.ts";

export const workload = "echo";
export const program = { setUp(_node: Node) {} };

export function setUp(node: Node): void {
  program.setUp(node);
}
