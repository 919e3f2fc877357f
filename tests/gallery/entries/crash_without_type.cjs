#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", ({ message }) => {
  seen.add(message);
  // Bug (not named): the body has no type.
  // Repair: for (const peer of node.peers) node.send(peer, { type: "tell", message });
  for (const peer of node.peers) node.send(peer, { message });
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
