#!/usr/bin/env node
// $ gyre test 6b --time-limit 20 --rate 5 --key-count 30
const node = require("./node.cjs");

// Bug (not named): each node has its own values.
const values = {};

node.on("txn", ({ txn }) => {
  for (const step of txn) {
    const [f, key, value] = step;
    if (f === "r") step[2] = values[key] ?? null;
    else values[key] = value;
  }
  return { txn };
});
