// It solves 3c, which has no crashes:
// $ gyre sim --node correct_in_memory.ts --nodes 2 --ops 20 --seed 125013888 --seeds 1
import type { Node } from "@gyre/node";

export const workload = "broadcast";

export function setUp(node: Node): void {
  const seen = new Set<unknown>();
  const tell = (peer: string, message: unknown): void => {
    node.rpc(peer, { type: "tell", message })
      .catch(() => node.after(200, () => tell(peer, message)));
  };
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body: { message } }) => {
    seen.add(message);
    for (const peer of node.nodeIds) {
      if (peer !== node.nodeId) tell(peer, message);
    }
    return {};
  });
  node.on("tell", ({ body }) => {
    seen.add(body.message);
    return {};
  });
  node.on("read", () => ({ messages: [...seen] }));
}
