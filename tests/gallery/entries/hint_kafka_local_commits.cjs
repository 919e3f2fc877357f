#!/usr/bin/env node
// $ gyre test 5b --time-limit 4
const node = require("./node.cjs");

const logOf = (key) => node.key("lin-kv", `log-${key}`);
// Bug (not named): each node keeps its commits to itself.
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
    msgs[key] = value.map((msg, at) => [at, msg]).slice(from);
  }
  return { msgs };
});
node.on("commit_offsets", ({ offsets }) => {
  for (const [key, offset] of Object.entries(offsets)) {
    committed[key] = Math.max(committed[key] ?? 0, offset);
  }
});
node.on("list_committed_offsets", ({ keys }) => ({
  offsets: Object.fromEntries(keys.map((key) => [key, committed[key]])),
}));
