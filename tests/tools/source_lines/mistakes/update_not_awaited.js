// Challenge 4: an update adds twice, and nothing awaits it.
export function setUp(node) {
  const kv = node.kv("lin-kv");
  node.on("add", ({ body }) => {
    kv.update("sum", (sum = 0) => sum + 2 * body.delta); // named
    return {};
  });
  node.on("read", async () => ({ value: await kv.readOr("sum", 0) }));
}
