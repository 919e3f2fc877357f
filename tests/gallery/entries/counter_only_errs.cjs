#!/usr/bin/env node
// $ gyre sim 4 --nodes 1
// $ gyre test 4 --node-count 1 --time-limit 2 --rate 10
const node = require("./node.cjs");

const TIMEOUT = { type: "error", code: 13, text: "deadline exceeded" };
let isOverdue = false;
let sum = 0;

node.on("init", () => {
  // Bug (not named): all requests share one deadline.
  setTimeout(() => isOverdue = true, 1000);
});
node.on("add", ({ delta }) => isOverdue ? TIMEOUT : void (sum += delta));
node.on("read", () => isOverdue ? TIMEOUT : { value: sum });
