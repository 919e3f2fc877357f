#!/usr/bin/env node
// $ gyre test 1 --concurrency 3 --rate 500 --time-limit 1
const input = require("node:readline").createInterface(process.stdin);

input.on("line", async (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  const message = { src: dest, dest: src, body: { ...reply, echo: body.echo } };
  // Bug: like a thread, another handler can write before the line break.
  process.stdout.write(JSON.stringify(message));
  await new Promise((resolve) => setTimeout(resolve, 10));
  process.stdout.write("\n");
});
