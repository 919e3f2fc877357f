#!/usr/bin/env node
// The first write has an unknown outcome, so only an earlier read shows that it had taken effect.
// $ gyre test -w lin-kv --node-count 1 --concurrency 2n --time-limit 1 --rate 100
const node = require("./node.cjs");

const values = new Map();

node.on("write", ({ key, value }) => {
  const isFirst = !values.has(key);
  values.set(key, value);
  if (!isFirst) return;
  // Bug (quoted): a write may take effect late, but only once.
  setInterval(() => values.set(key, value), 100);
  return { type: "error", code: 0 };
});
node.on("read", ({ key }) => {
  if (!values.has(key)) return { type: "error", code: 20 };
  return { value: values.get(key) };
});
node.on("cas", ({ key, from, to }) => {
  if (values.get(key) !== from) return { type: "error", code: 22 };
  values.set(key, to);
});
