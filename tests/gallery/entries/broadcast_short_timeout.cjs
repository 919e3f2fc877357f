#!/usr/bin/env node
// $ gyre test 3b --latency 100 --time-limit 0.5 --recovery-time 5
const node = require("./node.cjs");

const seen = new Set();

async function tell(peer, message) {
  // Bug (not named): the timeout is shorter than the round trip.
  // Repair: while (!await node.rpc(peer, { type: "tell", message }, 500));
  while (!await node.rpc(peer, { type: "tell", message }, 100));
}

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) tell(peer, message);
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
