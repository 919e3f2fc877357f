#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 4 --nemesis kill --nemesis-interval 2
const node = require("./node.cjs");

// Bug (not named): a restarted node starts empty, and never asks its peers.
const seen = new Set();

async function tell(peer, message) {
  while (!await node.rpc(peer, { type: "tell", message }, 500));
}

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) tell(peer, message);
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
