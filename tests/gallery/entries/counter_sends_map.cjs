#!/usr/bin/env node
// $ gyre test 4 --time-limit 2 --rate 10
const node = require("./node.cjs");

const counts = new Map();

node.on("add", ({ delta }) => {
  counts.set(node.id, (counts.get(node.id) ?? 0) + delta);
});
node.on("gossip", (body, src) => void counts.set(src, body.counts[src] ?? 0));
node.on("read", () => ({
  value: [...counts.values()].reduce((a, b) => a + b, 0),
}));

setInterval(() => {
  // Bug (quoted): JSON turns a Map into {}.
  // Repair: const body = { type: "gossip", counts: Object.fromEntries(counts) };
  const body = { type: "gossip", counts };
  for (const peer of node.peers) node.send(peer, body);
}, 500);
