// Challenge 3b: nodes pass on values that they know already.
export function setUp(node) {
  const seen = new Set();
  node.on("topology", () => ({}));
  node.on("broadcast", ({ src, body: { message } }) => {
    seen.add(message);
    for (const peer of node.nodeIds) {
      if (peer === node.nodeId || peer === src) continue;
      node.send(peer, { type: "broadcast", message }); // named
    }
    return {};
  });
  node.on("read", () => ({ messages: [...seen] }));
}
