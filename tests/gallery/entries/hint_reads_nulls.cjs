#!/usr/bin/env node
// $ gyre test 3a --time-limit 1
const node = require("./node.cjs");

const seen = new Set();

node.on("broadcast", ({ message }) => void seen.add(message));
node.on("read", () => {
  // Bug (not named): `push` adds behind these empty places.
  // Repair: const messages = [];
  const messages = new Array(seen.size);
  for (const value of seen) messages.push(value);
  return { messages };
});
