#!/usr/bin/env node
// $ gyre test 3b --node-count 3 --time-limit 2
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", ({ message }) => {
  seen.add(message);
  for (const dest of node.peers) {
    const body = { type: "tell", message };
    // Bug: the next message continues this line.
    // Repair: node.send(dest, body);
    process.stdout.write(JSON.stringify({ src: node.id, dest, body }));
  }
});
node.on("tell", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
