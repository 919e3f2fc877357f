// $ gyre sim 3b --node module_sends_set.ts
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  const seen = new Set<unknown>();
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body: { message } }) => {
    seen.add(message);
    return {};
  });
  node.on<{ seen: unknown[] }>("gossip", ({ body }) => {
    for (const value of Array.from(body.seen)) seen.add(value);
  });
  node.on("read", () => ({ messages: [...seen] }));
  node.every(500, () => {
    // Bug: JSON would turn the Set into {}.
    // Repair: for (const peer of node.peers) node.send(peer, { type: "gossip", seen: [...seen] });
    for (const peer of node.peers) node.send(peer, { type: "gossip", seen });
  });
}
