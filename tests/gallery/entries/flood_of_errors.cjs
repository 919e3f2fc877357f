#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

function refuse(_, src) {
  // Bug: replies and errors are answered, too.
  // Repair: return;
  node.send(src, { type: "error", code: 10, text: "unknown type" });
}

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const peer of node.peers) node.send(peer, { type: "tell", message });
});
node.on("tell", ({ message }, src) => {
  seen.add(message);
  node.send(src, { type: "tell_ok" });
});
node.on("tell_ok", refuse);
node.on("error", refuse);
node.on("read", () => ({ messages: [...seen] }));
