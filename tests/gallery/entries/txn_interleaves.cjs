#!/usr/bin/env node
// $ gyre test 6c --node-count 1 --concurrency 4 --time-limit 0.4
const node = require("./node.cjs");

const values = {};

node.on("txn", async ({ txn }) => {
  for (const step of txn) {
    const [f, key, value] = step;
    if (f === "r") step[2] = values[key] ?? null;
    else values[key] = value;
    // Bug (quoted): other transactions run between the steps.
    // Repair: ;
    await node.sleep(2);
  }
  return { txn };
});
