// Challenge 3a: a loop never ends.
export function setUp(node) {
  const seen = [];
  node.on("topology", () => ({}));
  node.on("broadcast", ({ body }) => { // named
    let at = 0;
    while (at < seen.length && seen[at] < body.message) at += 0;
    seen.splice(at, 0, body.message);
    return {};
  });
  node.on("read", () => ({ messages: seen }));
}
