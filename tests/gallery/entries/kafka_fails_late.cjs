#!/usr/bin/env node
// $ gyre test 5b --time-limit 1
const node = require("./node.cjs");

const logOf = (key) => node.key("lin-kv", `log/${key}`);
const tailOf = (key) => node.key("lin-kv", `tail/${key}`);

async function append(key, entry) {
  const { value: log = [] } = await logOf(key).read();
  const { code } = await logOf(key).cas(log, [...log, entry]);
  if (code) await append(key, entry);
}

node.on("send", async ({ key, msg }) => {
  const { value: offset = 0 } = await tailOf(key).read();
  // Bug: the entry is stored before its offset is reserved.
  await append(key, [offset, msg]);
  const { code } = await tailOf(key).cas(offset, offset + 1);
  return code ? { type: "error", code: 13 } : { offset };
});
node.on("poll", async ({ offsets }) => {
  const msgs = {};
  for (const [key, start] of Object.entries(offsets)) {
    const { value: log = [] } = await logOf(key).read();
    msgs[key] = log.filter(([offset]) => offset >= start);
  }
  return { msgs };
});
node.on("commit_offsets", () => {});
node.on("list_committed_offsets", () => ({ offsets: {} }));
