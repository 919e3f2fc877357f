#!/usr/bin/env node
// $ gyre test 1 2 4 --time-limit 0.1 --latency 10 --jobs 1
// $ gyre show store/tables/$TIME.txt
// $ gyre sim 4 2 --ops 6
const node = require("./node.cjs");

let total = 0;

node.on("echo", ({ echo }) => ({ echo }));
// Bug (not named): each node has its own total.
node.on("add", ({ delta }) => void (total += delta));
node.on("read", () => ({ value: total }));
node.on("generate", () => ({ id: total++ }));
