#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  for (let pending = delta;; pending += delta) {
    const { value = 0 } = await sum.read();
    // Bug: each retry adds the delta once more.
    // Repair: if (!(await sum.cas(value, value + delta)).code) return;
    if (!(await sum.cas(value, value + pending)).code) return;
  }
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});
