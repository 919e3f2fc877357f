#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

function learn({ message }, src) {
  // Bug (quoted): known values are passed on, too.
  // Repair: if (seen.has(message)) return; else seen.add(message);
  seen.add(message);
  for (const peer of node.peers) {
    if (peer !== src) node.rpc(peer, { type: "tell", message });
  }
}

node.on("broadcast", learn);
node.on("tell", learn);
node.on("read", () => ({ messages: [...seen] }));
