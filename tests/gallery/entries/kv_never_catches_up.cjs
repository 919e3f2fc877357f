#!/usr/bin/env node
// $ gyre sim -w lin-kv --nodes 3
const node = require("./node.cjs");

const PRIMARY = "n0";
const log = [];
const values = new Map();
const waiting = [];
const sentCounts = {};

function execute({ type, key, value, from, to }) {
  if (type === "write") return void values.set(key, value);
  if (!values.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { value: values.get(key) };
  if (values.get(key) !== from) return { type: "error", code: 22 };
  values.set(key, to);
}

// With three nodes, one backup makes a majority.
async function replicate(peer) {
  const [after, end] = [sentCounts[peer] ?? 0, log.length];
  sentCounts[peer] = end;
  const entries = log.slice(after);
  const reply = await node.rpc(peer, { type: "append", after, entries });
  // Bug (quoted): after a refusal, the primary doesn't go back.
  // Repair: if (!reply.fits) return void (sentCounts[peer] = reply.length);
  if (!reply.fits) return;
  while (waiting[0]?.position <= end) waiting.shift().answer();
}

node.on("append", ({ after, entries }) => {
  const fits = after <= log.length;
  if (fits) log.push(...entries.slice(log.length - after));
  return { fits, length: log.length };
});

for (const type of ["read", "write", "cas"]) {
  node.on(type, ({ key, value, from, to }) => {
    const request = { type, key, value, from, to };
    if (node.id !== PRIMARY) return node.rpc(PRIMARY, request);
    const position = log.push(request);
    return new Promise((resolve) => {
      waiting.push({ position, answer: () => resolve(execute(request)) });
    });
  });
}

setInterval(() => node.id === PRIMARY && node.peers.forEach(replicate), 200);
