#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) node.rpc(peer, { type: "tell", message });
});
node.on("tell", ({ message }) => {
  // Bug (quoted): the condition is reversed.
  // Repair: if (!seen.has(message)) {
  if (seen.has(message)) {
    seen.add(message);
  }
});
node.on("read", () => ({ messages: [...seen] }));
