#!/usr/bin/env node
// $ gyre test 3c --node-count 2 --time-limit 1
const node = require("./node.cjs");

const seen = new Set();
let toldCount = 0;

function repair() {
  // Bug (quoted): what was sent may not have arrived.
  // Repair: ;
  if (seen.size === toldCount) return;
  toldCount = seen.size;
  node.send(node.next, { type: "state", values: [...seen] });
}

node.on("broadcast", ({ message }) => {
  seen.add(message);
  node.send(node.next, { type: "rumour", value: message });
});
node.on("rumour", ({ value }) => void seen.add(value));
node.on("state", ({ values }) => values.forEach((value) => seen.add(value)));
node.on("read", () => ({ messages: [...seen] }));
setInterval(repair, 900);
