// $ gyre sim 1 --node correct_module.ts --seeds 3
// No node can answer a request that the network loses:
// $ gyre sim 1 --node correct_module.ts --faults crash --ops 1 --must-succeed echo
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  node.on("echo", ({ body: { echo } }) => ({ echo }));
}
