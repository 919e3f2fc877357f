#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  const { value = 0 } = await sum.read();
  // Bug: the cas may fail.
  // Repair: for (let old = value; (await sum.cas(old, old + delta)).code;) old = (await sum.read()).value;
  await sum.cas(value, value + delta);
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});
