#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", ({ message }) => {
  seen.add(message);
  // Bug (quoted): the first peer is left out.
  // Repair: for (const peer of node.peers) {
  for (const peer of node.peers.slice(1)) {
    node.rpc(peer, { type: "tell", message });
  }
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
