#!/usr/bin/env node
// $ gyre test 3d --node-count 4 --time-limit 2 --rate 30
const node = require("./node.cjs");

const seen = new Set();
const fresh = [];

function learn(value) {
  if (!seen.has(value)) fresh.push(value);
  seen.add(value);
}

function flush() {
  const values = fresh.splice(0);
  if (values.length > 0) node.rpc(node.next, { type: "batch", values });
}

// Bug (not named): a value waits too long at each hop.
// Repair: setInterval(flush, 20);
setInterval(flush, 600);
node.on("broadcast", ({ message }) => learn(message));
node.on("batch", ({ values }) => values.forEach(learn));
node.on("read", () => ({ messages: [...seen] }));
