#!/usr/bin/env node
// $ gyre test 3b --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

function learn({ message }) {
  if (seen.has(message)) return;
  seen.add(message);
  // Bug: each hop takes 3 s.
  // Repair: node.rpc(node.next, { type: "tell", message });
  setTimeout(() => node.rpc(node.next, { type: "tell", message }), 3000);
}

node.on("broadcast", learn);
node.on("tell", learn);
node.on("read", () => ({ messages: [...seen] }));
