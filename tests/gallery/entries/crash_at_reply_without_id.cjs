#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) node.rpc(peer, { type: "tell", message });
});
node.on("tell", ({ message, msg_id: _id }, src) => {
  seen.add(message);
  // Bug (not named): the reply doesn't name its request.
  // Repair: node.send(src, { type: "tell_ok", in_reply_to: _id });
  node.send(src, { type: "tell_ok" });
  return new Promise(() => {}); // so the library sends no reply
});
node.on("read", () => ({ messages: [...seen] }));
