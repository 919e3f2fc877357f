#!/usr/bin/env node
// $ gyre test -w pn-counter --node-count 3 --time-limit 1 --rate 20
const node = require("./node.cjs");

const counts = {};
let own = 0;

function share() {
  for (const peer of node.peers) node.send(peer, { type: "count", own });
}

// Bug (not named): the timer never calls the function.
// Repair: setInterval(share, 1000);
setInterval(() => share, 1000);
node.on("add", ({ delta }) => void (own += delta));
node.on("count", (body, src) => void (counts[src] = body.own));
node.on("read", () => ({
  value: Object.values(counts).reduce((a, b) => a + b, own),
}));
