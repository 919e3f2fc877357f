#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5
// $ gyre sim 4
const node = require("./node.cjs");

const sum = node.key("seq-kv", "sum");

node.on("add", async ({ delta }) => {
  for (;;) {
    const { value = 0 } = await sum.read();
    if (!(await sum.cas(value, value + delta)).code) return;
  }
});
node.on("read", async () => {
  // Bug (not named): seq-kv may return an old value.
  // Repair: await node.key("seq-kv", "spare").write([node.id, Date.now()]); const { value = 0 } = await sum.read();
  const { value = 0 } = await sum.read();
  return { value };
});
