// $ gyre sim 3a 3b --node table_same_error.ts --ops 4 --seeds 1 --verbose
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  const seen: number[] = [];
  node.on("topology", () => ({}));
  node.on<{ message: number }>("broadcast", ({ body: { message } }) => {
    // Bug: the values are numbers.
    if (typeof message !== "string") throw new Error("expected a string");
    seen.push(message);
    return {};
  });
  node.on("read", () => ({ messages: seen }));
}
