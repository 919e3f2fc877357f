#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.2
const node = require("./node.cjs");

const lock = node.key("lin-kv", "lock");
const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  while ((await lock.cas("free", "held")).code);
  const { value = 0 } = await sum.read();
  await sum.write(value + delta);
  // Bug (quoted): the next cas expects "free".
  // Repair: await lock.write("free");
  await lock.write("open");
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});
