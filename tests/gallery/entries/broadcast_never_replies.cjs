#!/usr/bin/env node
// $ gyre test 3c
const node = require("./node.cjs");

const seen = new Set();

async function learn({ message }) {
  if (seen.has(message)) return;
  seen.add(message);
  // Bug (not named): after one lost message, the client never gets its reply.
  await Promise.all(
    node.peers.map((peer) => node.rpc(peer, { type: "tell", message })),
  );
}

node.on("broadcast", learn);
node.on("tell", (body) => void learn(body));
node.on("read", () => ({ messages: [...seen] }));
