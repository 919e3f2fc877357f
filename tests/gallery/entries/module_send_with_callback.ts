// $ gyre sim 3b --node module_send_with_callback.ts
import type { Node } from "@gyre/node";

export function setUp(node: Node): void {
  const seen = new Set<unknown>();
  const merge = (_error: unknown, reply?: { seen: unknown[] }) => {
    for (const value of reply?.seen ?? []) seen.add(value);
  };
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body: { message } }) => {
    seen.add(message);
    return {};
  });
  node.on("pull", () => ({ seen: [...seen] }));
  node.on("read", () => ({ messages: [...seen] }));
  node.every(500, () => {
    for (const peer of node.peers) {
      // Bug: a message of node.send gets no reply, so the callback never runs.
      Reflect.apply(node.send, node, [peer, { type: "pull" }, merge]);
    }
  });
}
