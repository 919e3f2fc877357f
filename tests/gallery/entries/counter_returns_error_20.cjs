#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");

node.on("add", async ({ delta }) => {
  for (;;) {
    const { code, text, value = 0 } = await sum.read();
    // Bug (quoted): the key is missing until the first addition.
    // Repair: if (code && code !== 20) return { type: "error", code, text };
    if (code) return { type: "error", code, text };
    if (!(await sum.cas(value, value + delta)).code) return;
  }
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});

// The JSON of a failure with counted lines:
// $ gyre test 4 --time-limit 0.5 --latency 10 --json
