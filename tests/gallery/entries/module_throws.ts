// $ gyre sim 1 --node module_throws.ts
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  node.on("echo", ({ body: { echo } }) => {
    // Bug: any value may be echoed.
    if (!Array.isArray(echo)) throw new Error("expected a list");
    return { echo };
  });
}
