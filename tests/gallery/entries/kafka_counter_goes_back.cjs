#!/usr/bin/env node
// $ gyre test 5b --time-limit 0.3 --latency 1 --latency-dist exponential
const node = require("./node.cjs");

node.on("send", async ({ key }) => {
  const latest = node.key("lin-kv", `latest-${key}`);
  let { value = 0 } = await latest.read();
  while ((await latest.cas(value, value + 1)).code) value++;
  // Bug: a late write takes the counter back. One that comes in time changes nothing.
  await latest.write(value + 1);
  return { offset: value };
});
node.on("poll", () => ({ msgs: {} }));
node.on("commit_offsets", () => {});
node.on("list_committed_offsets", () => ({ offsets: {} }));
