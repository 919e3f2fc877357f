#!/usr/bin/env node
// $ gyre test 3b --time-limit 10
const node = require("./node.cjs");

const values = new Set();
const outbox = [];

function sendNext() {
  const [peer, value] = outbox.shift() ?? [];
  // Bug: each tick sends only one message, so the outbox grows.
  if (peer) node.send(peer, { type: "tell", value });
}

setInterval(sendNext, 700);

node.on("broadcast", ({ message }) => {
  values.add(message);
  for (const peer of node.peers) outbox.push([peer, message]);
});
node.on("tell", ({ value }) => void values.add(value));
node.on("read", () => ({ messages: [...values] }));
