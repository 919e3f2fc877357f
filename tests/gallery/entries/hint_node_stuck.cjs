#!/usr/bin/env node
// $ gyre test 1 --time-limit 20 --rate 2
const node = require("./node.cjs");

let count = 0;

node.on("echo", async ({ echo }) => {
  // Bug (quoted): all requests after the third wait forever.
  // Repair: ;
  if (++count > 3) await new Promise(() => {});
  return { echo };
});
