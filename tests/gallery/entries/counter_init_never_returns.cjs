#!/usr/bin/env node
// $ gyre test 4 --time-limit 2
const node = require("./node.cjs");

const counts = {};

async function gossip() {
  for (;;) {
    await node.sleep(100);
    for (const peer of node.peers) node.send(peer, { type: "gossip", counts });
  }
}

// Bug: the reply waits for the end of the loop.
// Repair: node.on("init", () => void gossip());
node.on("init", () => gossip());
node.on("add", ({ delta }) => {
  counts[node.id] = (counts[node.id] ?? 0) + delta;
});
node.on("gossip", (body, src) => void (counts[src] = body.counts[src] ?? 0));
node.on("read", () => ({
  value: Object.values(counts).reduce((a, b) => a + b, 0),
}));
