#!/usr/bin/env node
// $ gyre sim -w lin-kv --nodes 3 --seed 8 --seeds 1 --only-ops 0,2-9,786 --only-faults 1 --shrink-seconds 0
const node = require("./node.cjs");

const PRIMARY = "n0";
const log = [];
const values = new Map();
const waiting = [];
const counts = {};
let trimmed = 0;

function execute({ type, key, value, from, to }) {
  if (type === "write") return void values.set(key, value);
  if (!values.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { value: values.get(key) };
  if (values.get(key) !== from) return { type: "error", code: 22 };
  values.set(key, to);
}

// With three nodes, one backup makes a majority.
async function replicate(peer) {
  // Bug (quoted): a backup that lacks trimmed entries never gets them.
  // Repair: const after = counts[peer] ?? 0;
  const after = Math.max(counts[peer] ?? 0, trimmed);
  const [entries, end] = [log.slice(after), log.length];
  const reply = await node.rpc(peer, { type: "append", after, entries });
  if (!reply.fits) return;
  counts[peer] = end;
  trimmed = Math.max(trimmed, end - 3);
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
