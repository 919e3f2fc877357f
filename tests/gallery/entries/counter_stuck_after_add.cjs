#!/usr/bin/env node
// $ gyre sim 4 --nodes 1
const node = require("./node.cjs");

let sum = 0;
let queue = Promise.resolve();

const inTurn = (step) => queue = queue.then(step);

node.on("add", ({ delta }) =>
  inTurn(async () => {
    sum += delta;
    // Bug (quoted): this step waits for itself, and all later ones wait for it.
    if (delta > 0) await queue;
  }));
node.on("read", () => inTurn(() => ({ value: sum })));
