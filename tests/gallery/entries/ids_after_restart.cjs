#!/usr/bin/env node
// $ gyre test -w unique-ids --node-count 1 --time-limit 6 --nemesis kill --nemesis-interval 1
const node = require("./node.cjs");

// Bug: a restarted node counts from 0 again.
// Repair: let count = Date.now();
let count = 0;

node.on("generate", () => ({ id: `${node.id}-${count++}` }));
