#!/usr/bin/env node
// $ gyre test 4 --time-limit 1 --rate 10 --node-count 1
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  // Bug (quoted): a missing key makes the sum NaN, which JSON prints as null.
  const { value } = await sum.read();
  await sum.write(value + delta);
});
node.on("read", async () => {
  const value = (await sum.read()).value ?? 0;
  return { value };
});
