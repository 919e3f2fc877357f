// Challenge 3c: without an await, the catch never runs.
export function setUp(node) {
  const seen = new Set();
  async function tell(peer, message) {
    while (true) {
      try {
        return node.rpc(peer, { type: "gossip", message }); // named
      } catch {
        await node.sleep(200);
      }
    }
  }
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body: { message } }) => {
    seen.add(message);
    for (const peer of node.nodeIds) {
      if (peer !== node.nodeId) tell(peer, message);
    }
    return {};
  });
  node.on("gossip", ({ body }) => {
    seen.add(body.message);
    return {};
  });
  node.on("read", () => ({ messages: [...seen] }));
}
