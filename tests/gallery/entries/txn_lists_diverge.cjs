#!/usr/bin/env node
// $ gyre test -w txn-list-append --node-count 2 --time-limit 1 --rate 20
const node = require("./node.cjs");

// Bug (not named): each node has its own lists.
const values = {};

node.on("txn", ({ txn }) => {
  for (const step of txn) {
    const [f, key, value] = step;
    if (f === "r") step[2] = values[key] ?? null;
    else values[key] = [...values[key] ?? [], value];
  }
  return { txn };
});
