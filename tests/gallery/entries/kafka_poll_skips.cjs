#!/usr/bin/env node
// $ gyre test 5a --time-limit 0.1
const node = require("./node.cjs");

const logOf = (key) => node.key("lin-kv", `log-${key}`);
const committed = {};

node.on("send", async ({ key, msg }) => {
  for (;;) {
    const { value = [] } = await logOf(key).read();
    const { code } = await logOf(key).cas(value, [...value, msg]);
    if (!code) return { offset: value.length };
  }
});
node.on("poll", async ({ offsets }) => {
  const msgs = {};
  for (const [key, from] of Object.entries(offsets)) {
    const { value = [] } = await logOf(key).read();
    // Bug (quoted): the requested offset is skipped.
    msgs[key] = value.map((msg, at) => [at, msg]).slice(from + 1);
  }
  return { msgs };
});
node.on("commit_offsets", ({ offsets }) => {
  Object.assign(committed, offsets);
});
node.on("list_committed_offsets", () => ({ offsets: committed }));
