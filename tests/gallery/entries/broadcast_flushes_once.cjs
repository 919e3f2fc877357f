#!/usr/bin/env node
// $ gyre test 3b --time-limit 2
const node = require("./node.cjs");

const seen = new Set();
const fresh = [];

function flush() {
  const messages = fresh.splice(0);
  if (messages.length === 0) return;
  for (const peer of node.peers) node.send(peer, { type: "tell", messages });
}

node.on("broadcast", ({ message }) => {
  seen.add(message);
  fresh.push(message);
});
node.on("tell", ({ messages }) => messages.forEach((value) => seen.add(value)));
node.on("read", () => ({ messages: [...seen] }));
// Bug: the timer fires only once, before the first request.
// Repair: setInterval(flush, 100);
setTimeout(flush, 0);
