// $ gyre sim 3b --node output_of_module.ts --ops 4 --seeds 1 --verbose
// $ gyre sim 3b --node output_of_module.ts --ops 4 --seeds 1 --json
// $ gyre sim 3a 3b --node output_of_module.ts --ops 4 --seeds 3
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  const seen = new Set<number>();
  node.on("topology", () => ({}));
  node.on<{ message: number }>("broadcast", ({ body: { message } }) => {
    // Bug (quoted): no peer hears of the value.
    seen.add(message);
    return {};
  });
  node.on("read", () => ({ messages: [...seen] }));
}
