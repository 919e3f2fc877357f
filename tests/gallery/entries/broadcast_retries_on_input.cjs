#!/usr/bin/env node
// $ gyre sim 3c --ops 10
// $ gyre test 3c --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();
const queues = {};

async function tell(peer, message) {
  await node.rpc(peer, { type: "tell", message });
  queues[peer] = queues[peer].filter((one) => one !== message);
}

function resend() {
  for (const [peer, queue] of Object.entries(queues)) {
    for (const message of queue) tell(peer, message);
  }
}

// Bug (not named): only a request triggers the retries.
// Repair: const beforeRead = () => {}; setInterval(resend, 500);
const beforeRead = resend;

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) {
    (queues[peer] ??= []).push(message);
    tell(peer, message);
  }
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => {
  beforeRead();
  return { messages: [...seen] };
});
