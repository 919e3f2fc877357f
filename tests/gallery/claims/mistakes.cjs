#!/usr/bin/env node
// A node for several workloads. `mistakes.slow.ts` fills in its one mistake.
const node = require("./node.cjs");

const MISTAKE = "";

if (MISTAKE === "needs arguments") throw "usage: node MODE";
if (MISTAKE === "selects a pipe") throw "OSError: [WinError 10038]";

node.on("hello", () => {});
node.on("init", () => {
  if (MISTAKE === "greets early") node.send(node.next, { type: "hello" });
});

node.on("echo", async ({ echo, msg_id }) => {
  if (MISTAKE === "retries for a while" && msg_id === 1) {
    const key = node.key("lin-kv", "missing");
    for (let i = 0; i < 1200; i++) await key.cas(0, 1, false);
  }
  return { echo };
});

const messages = MISTAKE === "invents a value" ? [999] : [];
node.on("broadcast", ({ message }) => {
  messages.push(message);
  if (MISTAKE === "appends twice") messages.push(message);
});
node.on("read", () => ({ messages }));

const logs = {};
const committed = {};
node.on("send", ({ key, msg }) => {
  const log = logs[key] ??= [];
  const offset = MISTAKE === "counts down" ? 1000 - log.length : log.length;
  log.push([offset, MISTAKE === "changes messages" ? msg + 900 : msg]);
  if (MISTAKE === "appends twice") log.push([offset + 1, msg]);
  return { offset };
});
node.on("poll", ({ offsets }) => {
  const msgs = {};
  for (const [key, from] of Object.entries(offsets)) {
    msgs[key] = (logs[key] ?? []).filter(([offset]) => offset >= from).sort((
      [a],
      [b],
    ) => a - b);
  }
  return { msgs };
});
node.on(
  "commit_offsets",
  ({ offsets }) => void Object.assign(committed, offsets),
);
node.on("list_committed_offsets", ({ keys }) => {
  if (MISTAKE === "forgets commits") return { offsets: {} };
  const shift = MISTAKE === "raises commits" ? 900 : 0;
  const pairs = keys.filter((key) => key in committed).map((
    key,
  ) => [key, committed[key] + shift]);
  return { offsets: Object.fromEntries(pairs) };
});

const data = {};
function apply([action, key, value]) {
  if (action === "r") {
    return [
      action,
      key,
      MISTAKE === "invents a value" ? [999] : data[key] ?? null,
    ];
  }
  const items = MISTAKE === "appends twice" ? [value, value] : [value];
  if (MISTAKE !== "drops writes") {
    data[key] = action === "w" ? value : [...data[key] ?? [], ...items];
  }
  return [action, key, value];
}
node.on("txn", ({ txn, msg_id }) => {
  if (MISTAKE === "refuses some" && msg_id % 2 === 0) {
    return { type: "error", code: 11, text: "busy" };
  }
  const steps = txn.map(apply);
  if (MISTAKE === "aborts too late" && msg_id % 2 === 0) {
    return { type: "error", code: 30, text: "conflict" };
  }
  return { txn: MISTAKE === "drops a step" ? steps.slice(1) : steps };
});
