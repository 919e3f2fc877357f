#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5 --latency 10
const node = require("./node.cjs");

// Bug (not named): lww-kv loses writes.
// Repair: const countOf = (id) => node.key("lin-kv", id);
const countOf = (id) => node.key("lww-kv", id);
let own = 0;

node.on("add", async ({ delta }) => {
  await countOf(node.id).write(own += delta);
});
node.on("read", async () => {
  let value = own;
  for (const id of node.peers) value += (await countOf(id).read()).value ?? 0;
  return { value };
});
