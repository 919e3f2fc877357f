#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) node.send(peer, { type: "tell", message });
});
node.on("tell", ({ message }, src) => {
  seen.add(message);
  // Bug (not named): no node has a handler for this type.
  // Repair: return;
  node.send(src, { type: "tell_ok" });
});
node.on("read", () => ({ messages: [...seen] }));
