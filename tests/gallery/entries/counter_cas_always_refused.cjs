#!/usr/bin/env node
// $ gyre test 4 --time-limit 0.5
// $ gyre sim 4
const node = require("./node.cjs");

let own = 0;

async function save(before, after) {
  // Bug (quoted): nothing ever creates the key.
  // Repair: await node.key("lin-kv", node.id).write(after);
  await node.key("lin-kv", node.id).cas(before, after, false);
}

node.on("add", ({ delta }) => save(own, own += delta));
node.on("read", async () => {
  let value = own;
  for (const id of node.peers) {
    value += (await node.key("lin-kv", id).read()).value ?? 0;
  }
  return { value };
});
