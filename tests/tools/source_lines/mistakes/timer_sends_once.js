// Challenge 3c: a timer sends each value only once.
export function setUp(node) {
  const seen = new Set();
  let fresh = [];
  node.every(100, () => {
    for (const peer of fresh.length > 0 ? node.nodeIds : []) {
      node.send(peer, { type: "gossip", values: fresh }); // named
    }
    fresh = [];
  });
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body }) => {
    fresh.push(body.message);
    return {};
  });
  node.on("gossip", ({ body }) => {
    for (const value of body.values) seen.add(value);
  });
  node.on("read", () => ({ messages: [...seen] }));
}
