#!/usr/bin/env node
// $ gyre test -w lin-kv --node-count 2 --concurrency 2n --time-limit 1 --rate 100
const node = require("./node.cjs");

// Bug (not named): each node has its own values.
const values = new Map();

node.on("write", ({ key, value }) => void values.set(key, value));
node.on("read", ({ key }) => {
  if (!values.has(key)) return { type: "error", code: 20 };
  return { value: values.get(key) };
});
node.on("cas", ({ key, from, to }) => {
  if (values.get(key) !== from) return { type: "error", code: 22 };
  values.set(key, to);
});
