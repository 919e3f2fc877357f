#!/usr/bin/env node
// $ gyre test 6a --time-limit 8 --rate 20
const node = require("./node.cjs");

const rows = new Map();
const lockOf = (key) => node.key("lin-kv", `owner-${key}`);

async function claim(key) {
  for (let tries = 0; tries < 12; tries++) {
    const reply = await lockOf(key).cas("nobody", "taken");
    if (reply.type === "cas_ok") return true;
    await node.sleep(500);
  }
  return false;
}

node.on("txn", async ({ txn }) => {
  const keys = [...new Set(txn.map(([, key]) => key))];
  for (const key of keys) {
    if (!await claim(key)) return { type: "error", code: 13, text: "gave up" };
  }
  for (const step of txn) {
    if (step[0] === "w") rows.set(step[1], step[2]);
    else step[2] = rows.get(step[1]) ?? null;
  }
  // Bug (quoted): the fourth key stays locked.
  for (const key of keys.slice(0, 3)) await lockOf(key).cas("taken", "nobody");
  return { txn };
});
