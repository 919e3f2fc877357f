// Challenge 3a: a handler returns nothing.
export function setUp(node) {
  const seen = [];
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body }) => { // named
    seen.push(body.message);
  });
  node.on("read", () => ({ messages: seen }));
}
