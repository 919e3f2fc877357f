// Challenge 4: the reply has a promise in place of its value.
export function setUp(node) {
  const kv = node.kv("seq-kv");
  node.on("add", async ({ body }) => {
    await kv.update("sum", (sum = 0) => sum + body.delta);
    return {};
  });
  node.on("read", () => ({ value: kv.readOr("sum", 0, { sync: true }) })); // named
}
