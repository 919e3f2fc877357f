#!/usr/bin/env node
// $ gyre test 3b --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

function isNew(value) {
  if (seen.has(value)) {
    // Bug (quoted): only known values are added.
    seen.add(value);
    return false;
  }
  return true;
}

function learn({ message }) {
  if (!isNew(message)) return;
  for (const peer of node.peers) node.send(peer, { type: "tell", message });
}

node.on("broadcast", learn);
node.on("tell", learn);
node.on("read", () => ({ messages: [...seen] }));
