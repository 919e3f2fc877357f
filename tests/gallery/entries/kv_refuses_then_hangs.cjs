#!/usr/bin/env node
// $ gyre test -w lin-kv --node-count 1 --concurrency 2n --rate 20 --time-limit 10
const node = require("./node.cjs");

const NO_LEADER = { type: "error", code: 11, text: "no leader yet" };
const values = new Map();
let isLeader = false;

const asLeader = (handle) => (body) => isLeader ? handle(body) : NO_LEADER;

node.on("init", () => void setTimeout(() => isLeader = true, 500));
node.on("read", async ({ key }) => {
  if (!isLeader) return NO_LEADER;
  // Bug (quoted): nothing ends this wait. The earlier refusals are right.
  await new Promise(() => {});
  return { value: values.get(key) };
});
node.on("write", asLeader(({ key, value }) => void values.set(key, value)));
node.on(
  "cas",
  asLeader(({ key, from, to }) => {
    if (!values.has(key)) return { type: "error", code: 20 };
    if (values.get(key) !== from) return { type: "error", code: 22 };
    values.set(key, to);
  }),
);
