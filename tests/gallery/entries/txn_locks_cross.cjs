#!/usr/bin/env node
// $ gyre test 6a --time-limit 2
const node = require("./node.cjs");

const values = {};

async function lock(key) {
  for (let tries = 0; tries < 12; tries++) {
    const { type } = await node.key("lin-kv", `lock-${key}`).cas(0, 1);
    if (type === "cas_ok") return;
    await node.sleep(500);
  }
}

async function lockAll(keys) {
  // Bug: two transactions take their locks in different orders.
  // Repair: for (const key of keys.toSorted()) await lock(key);
  for (const key of keys) await lock(key);
}

node.on("txn", async ({ txn }) => {
  const keys = [...new Set(txn.map(([, key]) => key))];
  await lockAll(keys);
  for (const step of txn) {
    const [f, key, value] = step;
    if (f === "r") step[2] = values[key] ?? null;
    else values[key] = value;
  }
  for (const key of keys) await node.key("lin-kv", `lock-${key}`).write(0);
  return { txn };
});
