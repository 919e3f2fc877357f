#!/usr/bin/env node
// $ gyre test 2 --time-limit 0.02
const node = require("./node.cjs");

let count = 0;

// Bug: all nodes count from 0.
// Repair: node.on("generate", () => ({ id: `${node.id}-${count++}` }));
node.on("generate", () => ({ id: count++ }));
