#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.1 --latency 10 --verbose
// $ gyre test 4 --time-limit 0.1 --latency 10 --json
// $ gyre sim 4 --ops 6 --seed 14 --seeds 1 --verbose
// $ gyre sim 4 --ops 6 --seed 14 --seeds 1 --json
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  const { value = 0 } = await sum.read();
  console.error(`adding ${delta} to ${value}`);
  // Bug: another node may have written since the read.
  await sum.write(value + delta);
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});
