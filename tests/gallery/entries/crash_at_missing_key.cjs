#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  for (;;) {
    const { value = 0 } = await sum.read();
    // Bug (quoted): nothing creates the key.
    // Repair: const { code, text } = await sum.cas(value, value + delta, true);
    const { code, text } = await sum.cas(value, value + delta, false);
    if (code === 20) throw new Error(text);
    if (!code) return;
  }
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});
