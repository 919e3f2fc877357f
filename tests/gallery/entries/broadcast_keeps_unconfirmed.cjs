#!/usr/bin/env node
// $ gyre test 3c --node-count 2 --time-limit 6 --rate 5
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", async ({ message }) => {
  seen.add(message);
  // Bug: after a timeout, reads return a value that the peer never gets.
  const reply = await node.rpc(node.next, { type: "tell", message }, 50);
  return reply ? {} : { type: "error", code: 0 };
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
