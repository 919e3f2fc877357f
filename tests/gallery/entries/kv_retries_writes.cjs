#!/usr/bin/env node
// Several writes of one value have an unknown outcome, so the conflict fits no kind of proof.
// $ gyre test -w lin-kv --node-count 1 --concurrency 2n --time-limit 0.6 --rate 100
const node = require("./node.cjs");

const values = new Map();
let first, failures = 0;

node.on("write", ({ key, value }) => {
  values.set(key, value);
  first ??= value;
  if (value !== first || ++failures > 2) return;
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
