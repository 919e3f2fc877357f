#!/usr/bin/env node
// $ gyre test 1 3a 3b --time-limit 1 --jobs 1
// $ gyre show store/tables/$TIME.txt
// $ gyre test 1 3a --time-limit 1 --jobs 1 --json
const node = require("./node.cjs");

const seen = new Set();

node.on("echo", ({ echo }) => ({ echo }));
node.on("broadcast", ({ message }) => {
  // Bug: a set has no such method.
  seen.push(message);
});
node.on("read", () => ({ messages: [...seen] }));
