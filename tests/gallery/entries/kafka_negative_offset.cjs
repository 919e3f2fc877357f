#!/usr/bin/env node
// $ gyre test 5a --time-limit 0.1
const node = require("./node.cjs");

const logs = {};

node.on("send", ({ key, msg }) => {
  const log = logs[key] ??= [];
  // Bug (quoted): the new message gets the offset `log.length`.
  const offset = log.length - 1;
  log.push(msg);
  return { offset };
});
node.on("poll", () => ({ msgs: {} }));
node.on("commit_offsets", () => ({}));
node.on("list_committed_offsets", () => ({ offsets: {} }));
