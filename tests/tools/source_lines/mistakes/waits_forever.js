// Challenge 3a: reads wait for a promise that nothing resolves.
export function setUp(node) {
  const seen = [];
  const ready = new Promise(() => {});
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body }) => {
    seen.push(body.message);
    return {};
  });
  node.on("read", async () => { // named
    await ready;
    return { messages: seen };
  });
}
