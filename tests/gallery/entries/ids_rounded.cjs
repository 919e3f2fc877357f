#!/usr/bin/env node
// $ gyre test 2 --time-limit 0.02 --node-count 1
const node = require("./node.cjs");

let count = 2n ** 60n;

// Bug: a float has only 53 bits.
// Repair: node.on("generate", () => ({ id: String(count++) }));
node.on("generate", () => ({ id: Number(count++) }));
