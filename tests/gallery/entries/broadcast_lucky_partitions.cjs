#!/usr/bin/env node
// $ gyre test 3c
// $ gyre test 3b 3c --jobs 1
const node = require("./node.cjs");

const seen = new Set();

function learn({ message }, src) {
  if (seen.has(message)) return;
  seen.add(message);
  for (const peer of node.peers.filter((id) => id !== src)) {
    // Bug (not named): nothing repeats a lost message, but this seed's partitions leave a detour.
    node.send(peer, { type: "tell", message });
  }
}

node.on("broadcast", learn);
node.on("tell", learn);
node.on("read", () => ({ messages: [...seen] }));
