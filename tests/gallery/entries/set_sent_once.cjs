#!/usr/bin/env node
// $ gyre test -w g-set --node-count 3 --time-limit 4 --rate 10 --nemesis partition --nemesis-interval 2
const node = require("./node.cjs");

const set = new Set();

node.on("add", ({ element }) => {
  set.add(element);
  // Bug: a lost message is never sent again.
  for (const peer of node.peers) node.send(peer, { type: "copy", element });
});
node.on("copy", ({ element }) => void set.add(element));
node.on("read", () => ({ value: [...set] }));
