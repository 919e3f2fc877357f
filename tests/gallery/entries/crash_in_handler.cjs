#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const node = require("./node.cjs");

node.on("echo", (body) => {
  // Bug: the argument is already the body.
  // Repair: return { echo: body.echo };
  return { echo: body.body.echo };
});
