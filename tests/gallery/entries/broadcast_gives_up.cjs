#!/usr/bin/env node
// $ gyre test 3c --node-count 3 --time-limit 4 --nemesis-interval 2
// $ gyre test 3a 3b 3c --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

async function tell(peer, message) {
  // Bug (quoted): a partition outlasts two tries.
  // Repair: for (;;) {
  for (let tries = 0; tries < 2; tries++) {
    if (await node.rpc(peer, { type: "tell", message }, 200)) return;
  }
}

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) tell(peer, message);
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
