#!/usr/bin/env node
// $ gyre test 1 2 3a --time-limit 0.2 --jobs 1
// $ gyre show store/tables/$TIME.txt
// $ gyre sim 1 2 --seeds 2 --ops 6
const node = require("./node.cjs");

const seen = new Set();
let count = 0;

node.on("echo", ({ echo }) => ({ echo }));
node.on("generate", () => ({ id: `${node.id}-${count++}` }));
node.on("broadcast", ({ message }) => void seen.add(message));
node.on("read", () => ({ messages: [...seen] }));
