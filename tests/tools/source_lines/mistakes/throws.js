// Challenge 5a: the first message of a key finds no log.
export function setUp(node) {
  const logs = new Map();
  const committed = {};
  node.on("send", ({ body: { key, msg } }) => {
    const offset = logs.get(key).push(msg) - 1; // named
    return { offset };
  });
  node.on("poll", () => ({ msgs: {} }));
  node.on("commit_offsets", ({ body }) => {
    Object.assign(committed, body.offsets);
    return {};
  });
  node.on("list_committed_offsets", () => ({ offsets: committed }));
}
