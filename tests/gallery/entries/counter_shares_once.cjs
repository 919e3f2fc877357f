#!/usr/bin/env node
// $ gyre test 4 --time-limit 3 --rate 10
// $ gyre sim 4
const node = require("./node.cjs");

const counts = {};
let own = 0;

function share() {
  for (const peer of node.peers) node.send(peer, { type: "count", own });
}

node.on("add", ({ delta }) => {
  own += delta;
  // Bug: a lost count is never sent again.
  share();
});
node.on("count", (body, src) => void (counts[src] = body.own));
node.on("read", () => ({
  value: Object.values(counts).reduce((a, b) => a + b, own),
}));
