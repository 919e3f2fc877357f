#!/usr/bin/env node
// $ gyre test 3b --time-limit 0.5 --recovery-time 5
const node = require("./node.cjs");

const seen = new Set();

async function tell(peer, message) {
  for (;;) {
    // Bug (not named): the loop ignores the acknowledgement.
    // Repair: if (await node.rpc(peer, { type: "tell", message }, 100)) return;
    await node.rpc(peer, { type: "tell", message }, 100);
    await node.sleep(100);
  }
}

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) tell(peer, message);
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
