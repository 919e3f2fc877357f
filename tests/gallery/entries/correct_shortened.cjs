#!/usr/bin/env node
// $ gyre test 3e --node-count 9 --time-limit 1 --rate 30
const node = require("./node.cjs");

const seen = new Set();
const fresh = [];

node.on("init", () => {
  setInterval(() => {
    const messages = fresh.splice(0);
    for (const peer of node.peers) node.send(peer, { type: "tell", messages });
  }, 700);
});
node.on("broadcast", ({ message }) => {
  seen.add(message);
  fresh.push(message);
});
node.on("tell", ({ messages }) => messages.forEach((value) => seen.add(value)));
node.on("read", () => ({ messages: [...seen] }));
