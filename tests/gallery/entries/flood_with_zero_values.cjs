#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

function learn({ message }, src) {
  // Bug (quoted): known values are passed on, too.
  seen.add(message);
  for (const peer of node.peers.filter((one) => one !== src)) {
    node.rpc(peer, { type: "tell", message, from: node.id, in_reply_to: 0 });
  }
}

node.on("broadcast", learn);
node.on("tell", learn);
node.on("read", () => ({ messages: [...seen] }));
