#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
const node = require("./node.cjs");

const sum = node.key("lin-kv", "sum");
const { rpc } = node;
// Bug (not named): all requests have the same id.
// Repair: node.rpc = rpc;
node.rpc = (dest, body) => rpc(dest, { ...body, msg_id: 1 });

node.on("add", async ({ delta }) => {
  for (;;) {
    const { value = 0 } = await sum.read();
    if (!(await sum.cas(value, value + delta)).code) return;
  }
});
node.on("read", async () => {
  const { value = 0 } = await sum.read();
  return { value };
});
