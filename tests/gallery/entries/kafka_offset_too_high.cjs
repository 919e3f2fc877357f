#!/usr/bin/env node
// $ gyre test 5a --time-limit 0.1
const node = require("./node.cjs");

const logs = {};

function append(key, msg) {
  // Bug (quoted): the new length is one more than the offset.
  return (logs[key] ??= []).push(msg);
}

node.on("send", ({ key, msg }) => ({ offset: append(key, msg) }));
node.on("poll", ({ offsets }) => {
  const msgs = {};
  for (const [key, from] of Object.entries(offsets)) {
    msgs[key] = (logs[key] ?? []).map((msg, at) => [at, msg]).slice(from);
  }
  return { msgs };
});
node.on("commit_offsets", () => {});
node.on("list_committed_offsets", () => ({ offsets: {} }));
