#!/usr/bin/env node
// $ gyre test 5c --time-limit 0.1
// $ gyre test 5c --time-limit 0.1 --verbose
const node = require("./node.cjs");

const logs = {};
const committed = {};

/** n0 has all logs. */
async function append({ key, msg }) {
  if (node.id === "n0") return { offset: (logs[key] ??= []).push(msg) - 1 };
  // Bug: n0's reply is taken for the length of the log, but it is the offset.
  const { offset } = await node.rpc("n0", { type: "append", key, msg });
  return { offset: Math.max(0, offset - 1) };
}

async function fetch({ offsets }) {
  if (node.id !== "n0") {
    return { msgs: (await node.rpc("n0", { type: "fetch", offsets })).msgs };
  }
  const msgs = {};
  for (const [key, from] of Object.entries(offsets)) {
    msgs[key] = (logs[key] ?? []).map((msg, at) => [at, msg]).slice(from);
  }
  return { msgs };
}

node.on("send", append);
node.on("append", append);
node.on("poll", fetch);
node.on("fetch", fetch);
node.on("commit_offsets", ({ offsets }) => {
  Object.assign(committed, offsets);
});
node.on("list_committed_offsets", () => ({ offsets: committed }));
