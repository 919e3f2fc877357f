#!/usr/bin/env node
// $ gyre test 3d --node-count 9 --time-limit 2 --rate 30
const node = require("./node.cjs");

const seen = new Set();

function learn({ message }) {
  if (seen.has(message)) return;
  seen.add(message);
  // Bug: a ring needs too many hops.
  node.send(node.next, { type: "tell", message });
}

node.on("broadcast", learn);
node.on("tell", learn);
node.on("read", () => ({ messages: [...seen] }));
