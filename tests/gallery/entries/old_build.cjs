#!/usr/bin/env node
// $ gyre test 2 --time-limit 0.005
// $ gyre test 2 --time-limit 0.005 --json
// $ gyre test 1 --time-limit 1
// $ gyre test 1 --time-limit 1 --json
// $ gyre sim 2 --ops 6
// $ gyre sim 2 --ops 6 --seeds 1 --json
// $ gyre sim 1 --ops 6 --seeds 2
// $ gyre test 1 2 --time-limit 0.005 --jobs 1
const node = require("./node.cjs");

let count = 0;

node.on("echo", ({ echo }) => ({ echo }));
// Bug: all nodes count alike.
node.on("generate", () => ({ id: count++ }));
