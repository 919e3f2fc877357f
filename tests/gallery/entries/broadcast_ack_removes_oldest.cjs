#!/usr/bin/env node
// $ gyre test 3c --node-count 3 --time-limit 8 --nemesis-interval 2
const node = require("./node.cjs");

const seen = new Set();
const queues = {};

async function tell(peer, message) {
  await node.rpc(peer, { type: "tell", message });
  // Bug (quoted): the acknowledgement may be for a later value.
  // Repair: queues[peer] = queues[peer].filter((one) => one !== message);
  queues[peer].shift();
}

function resend() {
  for (const [peer, queue] of Object.entries(queues)) {
    for (const message of queue) tell(peer, message);
  }
}

setInterval(resend, 500);

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) {
    (queues[peer] ??= []).push(message);
    tell(peer, message);
  }
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
