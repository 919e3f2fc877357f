#!/usr/bin/env node
// $ gyre test 3a --time-limit 1
const node = require("./node.cjs");

const seen = {};

node.on("broadcast", ({ message }) => void (seen[message] = message));
// Bug: the keys of an object are strings.
// Repair: node.on("read", () => ({ messages: Object.values(seen) }));
node.on("read", () => ({ messages: Object.keys(seen) }));
