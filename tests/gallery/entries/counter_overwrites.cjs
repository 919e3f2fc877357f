#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
// $ gyre sim 4
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  const { value = 0 } = await sum.read();
  // Bug: another node may have written since the read.
  // Repair: for (let old = value; (await sum.cas(old, old + delta)).code;) old = (await sum.read()).value;
  await sum.write(value + delta);
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});
