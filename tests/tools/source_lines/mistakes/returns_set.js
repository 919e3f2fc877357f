// Challenge 3a: JSON has no sets.
export function setUp(node) {
  const seen = new Set();
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body }) => {
    seen.add(body.message);
    return {};
  });
  node.on("read", () => ({ messages: seen })); // named
}
