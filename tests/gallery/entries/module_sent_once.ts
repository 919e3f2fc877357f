// $ gyre sim 3c --node module_sent_once.ts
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
