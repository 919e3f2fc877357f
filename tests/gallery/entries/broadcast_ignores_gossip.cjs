#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

setInterval(() => {
  for (const peer of node.peers) {
    node.send(peer, { type: "gossip", values: [...seen] });
  }
}, 700);

node.on("broadcast", ({ message }) => {
  seen.add(message);
});
node.on("gossip", ({ values }) => {
  // Bug (quoted): the first value is skipped.
  // Repair: for (const value of values) seen.add(value);
  for (const value of values.slice(1)) seen.add(value);
});
node.on("read", () => ({ messages: [...seen] }));
