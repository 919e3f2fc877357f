#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  const { value = { total: 0 } } = await sum.read();
  // Bug: the cas may fail.
  await sum.cas(value, { total: value.total + delta });
});
node.on("read", async () => {
  const { value } = await sum.read();
  return { value: value?.total ?? 0 };
});
