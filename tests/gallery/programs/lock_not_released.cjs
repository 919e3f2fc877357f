#!/usr/bin/env node
// $ gyre test 1 --time-limit 12 --rate 1
const input = require("node:readline").createInterface(process.stdin);

let released = Promise.resolve();

/** Resolves with the function that releases the lock. */
function lock() {
  const previous = released;
  let release;
  released = new Promise((resolve) => release = resolve);
  return previous.then(() => release);
}

input.on("line", async (line) => {
  const { src, dest, body: { type, echo, msg_id } } = JSON.parse(line);
  // Bug: the lock is never released.
  await lock();
  const body = { type: `${type}_ok`, echo, in_reply_to: msg_id };
  console.log(JSON.stringify({ src: dest, dest: src, body }));
});
