// $ gyre sim 3c --node module_sent_once.ts
// This seed fails at a crash, which is no excuse:
// $ gyre sim --node module_sent_once.ts -w broadcast --seed 125013888 --seeds 1
// Shrinking must not trade this for a value that was never acknowledged:
// $ gyre sim --node module_sent_once.ts -w broadcast --seed 1096704337 --seeds 1
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  const seen = new Set<unknown>();
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body: { message } }) => {
    seen.add(message);
    for (const peer of node.nodeIds.filter((id) => id !== node.nodeId)) {
      // Bug: a lost message is never sent again.
      node.send(peer, { type: "tell", message });
    }
    return {};
  });
  node.on("tell", ({ body }) => void seen.add(body.message));
  node.on("read", () => ({ messages: [...seen] }));
}
