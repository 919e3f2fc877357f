#!/usr/bin/env node
// $ gyre sim 4 --faults loss
const node = require("./node.cjs");

let value = 0;

async function deliver(peer, delta) {
  // Bug: the peer can't tell a resent delta from a new one.
  while (!await node.rpc(peer, { type: "bump", delta }, 300));
}

node.on("add", ({ delta }) => {
  value += delta;
  for (const peer of node.peers) deliver(peer, delta);
});
node.on("bump", ({ delta }) => void (value += delta));
node.on("read", () => ({ value }));
