#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const node = require("./node.cjs");

node.on("echo", ({ echo }) => {
  // Bug (quoted): the reply is wrapped in lists.
  // Repair: ;
  for (let depth = 0; depth < 1200; depth++) echo = [echo];
  return { echo };
});
