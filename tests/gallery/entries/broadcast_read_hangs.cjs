#!/usr/bin/env node
// $ gyre test 3a
const node = require("./node.cjs");

const messages = [];

node.on("topology", () => {});
node.on("broadcast", ({ message }) => void messages.push(message));
// Bug: nothing resolves this promise.
node.on("read", () => new Promise(() => ({ messages })));
