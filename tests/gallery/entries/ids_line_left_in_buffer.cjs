#!/usr/bin/env node
// $ gyre test 2 --node-count 1 --concurrency 1 --time-limit 6 --rate 100
const node = require("./node.cjs");

let count = 0;
let readBuffer;

node.on("generate", async () => {
  const id = count++;
  readBuffer?.();
  // Bug (quoted): as after select() on a buffered stdin, a line waits for the next one.
  // Repair: ;
  if (id === 1) await new Promise((resolve) => readBuffer = resolve);
  return { id };
});
