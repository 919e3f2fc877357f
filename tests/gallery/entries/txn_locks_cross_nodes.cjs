#!/usr/bin/env node
// $ gyre test 6b --time-limit 2
const node = require("./node.cjs");

const values = {};
const mutex = (key) => node.key("lin-kv", `mutex/${key}`);

async function acquire(key) {
  while ((await mutex(key).cas("free", node.id)).code) await node.sleep(400);
}

node.on("txn", async ({ txn }) => {
  const keys = [...new Set(txn.map(([, key]) => key))];
  // Bug: two nodes may take the same locks in opposite orders.
  // Repair: for (const key of keys.toSorted()) await acquire(key);
  for (const key of keys.toReversed()) await acquire(key);
  for (const step of txn) {
    const [f, key, value] = step;
    if (f === "r") step[2] = values[key] ?? null;
    else values[key] = value;
  }
  for (const key of keys) await mutex(key).write("free");
  return { txn };
});
