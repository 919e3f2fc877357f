#!/usr/bin/env node
// $ gyre test 3c --node-count 3 --time-limit 8 --nemesis-interval 2
const node = require("./node.cjs");

const seen = new Set();
const own = [];
const acked = {};

function tell(peer, position) {
  node.send(peer, { type: "entry", position, message: own[position] });
}

setInterval(() => {
  for (const peer of node.peers) {
    for (let at = acked[peer] ?? 0; at < own.length; at++) tell(peer, at);
  }
}, 1000);

node.on("broadcast", ({ message }) => {
  seen.add(message);
  own.push(message);
  for (const peer of node.peers) tell(peer, own.length - 1);
});
node.on("entry", ({ position, message }, src) => {
  seen.add(message);
  node.send(src, { type: "have", upto: position });
});
node.on("have", ({ upto }, src) => {
  // Bug (quoted): earlier positions may still be missing.
  // Repair: if (upto === (acked[src] ?? 0)) acked[src] = upto + 1;
  acked[src] = Math.max(acked[src] ?? 0, upto + 1);
});
node.on("read", () => ({ messages: [...seen] }));
