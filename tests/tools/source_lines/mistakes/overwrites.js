// Challenge 4: a write replaces what another node has added.
export function setUp(node) {
  const kv = node.kv("seq-kv");
  node.on("add", async ({ body }) => {
    const sum = await kv.readOr("sum", 0);
    await kv.write("sum", sum + body.delta); // named
    return {};
  });
  node.on("read", async () => ({
    value: await kv.readOr("sum", 0, { sync: true }),
  }));
}
