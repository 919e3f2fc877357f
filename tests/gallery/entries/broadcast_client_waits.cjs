#!/usr/bin/env node
// $ gyre sim 3c --ops 20
// $ gyre test 3c --node-count 3
const node = require("./node.cjs");

const seen = new Set();

async function tell(peer, message) {
  while (!await node.rpc(peer, { type: "tell", message }, 500));
}

node.on("broadcast", async ({ message }) => {
  seen.add(message);
  // Bug (quoted): the client waits until the partition heals.
  // Repair: for (const peer of node.peers) tell(peer, message);
  await Promise.all(node.peers.map((peer) => tell(peer, message)));
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
