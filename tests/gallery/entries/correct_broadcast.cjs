#!/usr/bin/env node
// $ gyre test 3c --node-count 3 --time-limit 4 --nemesis-interval 2
// $ gyre sim 3c --seeds 3 --ops 10
// $ gyre sim 3b --seeds 1 --ops 4
const node = require("./node.cjs");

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
