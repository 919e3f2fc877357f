#!/usr/bin/env node
// $ gyre test 2 --time-limit 2 --rate 10
const node = require("./node.cjs");

let count = 0;

node.on("next", () => ({ id: count++ }));
node.on("generate", async () => {
  const [leader] = [node.id, ...node.peers].sort();
  // Bug: a partition cuts the node off from the leader.
  // Repair: const id = `${node.id}-${count++}`;
  const { id } = await node.rpc(leader, { type: "next" });
  return { id };
});
