#!/usr/bin/env node
// $ gyre test 4 --rate 10 --time-limit 15
const node = require("./node.cjs");

const counted = new Set();
const unconfirmed = new Map();
let total = 0;
let lastId = 0;

async function resend() {
  // Bug (quoted): a partition outlasts five rounds.
  // Repair: for (;;) {
  for (let round = 0; round < 5; round++) {
    await node.sleep(1000);
    for (const { peer, bump } of unconfirmed.values()) node.send(peer, bump);
  }
}

node.on("init", () => void resend());
node.on("add", ({ delta }) => {
  total += delta;
  for (const peer of node.peers) {
    const bump = { type: "bump", by: delta, msg_id: ++lastId };
    unconfirmed.set(bump.msg_id, { peer, bump });
    node.rpc(peer, bump).then(() => unconfirmed.delete(bump.msg_id));
  }
});
node.on("bump", ({ by, msg_id }, src) => {
  if (!counted.has(src + msg_id)) total += by;
  counted.add(src + msg_id);
});
node.on("read", () => ({ value: total }));
