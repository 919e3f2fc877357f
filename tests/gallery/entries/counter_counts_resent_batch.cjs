#!/usr/bin/env node
// $ gyre test 4 --rate 10
const node = require("./node.cjs");

const seen = new Set();
let [value, pending, serial] = [0, 0, 0];

async function deliver(peer, batch) {
  while (!await node.rpc(peer, batch, 300));
}

setInterval(() => {
  if (pending === 0) return;
  const batch = { type: "batch", serial: ++serial, amount: pending };
  pending = 0;
  for (const peer of node.peers) deliver(peer, batch);
}, 500);

node.on("add", ({ delta }) => {
  value += delta;
  pending += delta;
});
node.on("batch", ({ serial, amount }, src) => {
  const id = `${src} ${serial}`;
  // Bug (quoted): a batch counts again if its confirmation was lost.
  // Repair: if (!seen.has(id)) value += amount;
  value += amount;
  seen.add(id);
});
node.on("read", () => ({ value }));
