#!/usr/bin/env node
// $ gyre test 5b --time-limit 0.1 --latency 1
const node = require("./node.cjs");

const logOf = (key) => node.key("lin-kv", `log-${key}`);
const committed = {};

node.on("send", async ({ key, msg }) => {
  const { value = [] } = await logOf(key).read();
  // Bug: another request may have appended since the read.
  await logOf(key).write([...value, msg]);
  return { offset: value.length };
});
node.on("poll", async ({ offsets }) => {
  const msgs = {};
  for (const [key, from] of Object.entries(offsets)) {
    const { value = [] } = await logOf(key).read();
    msgs[key] = value.map((msg, at) => [at, msg]).slice(from);
  }
  return { msgs };
});
node.on("commit_offsets", ({ offsets }) => {
  Object.assign(committed, offsets);
});
node.on("list_committed_offsets", () => ({ offsets: committed }));
