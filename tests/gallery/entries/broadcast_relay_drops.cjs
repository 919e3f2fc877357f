#!/usr/bin/env node
// $ gyre test 3b --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

function spread({ message }) {
  if (seen.has(message)) return;
  seen.add(message);
  node.send(node.next, { type: "tell", message });
}

node.on("broadcast", spread);
// Bug: the function is never called.
// Repair: node.on("tell", spread);
node.on("tell", () => spread);
node.on("read", () => ({ messages: [...seen] }));
