#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const input = require("node:readline").createInterface(process.stdin);

const buffer = [];
input.on("close", () => buffer.forEach((text) => console.log(text)));

input.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, echo: body.echo };
  reply.in_reply_to = body.msg_id;
  const text = JSON.stringify({ src: dest, dest: src, body: reply });
  // Bug (not named): the output waits for the end of the input.
  // Repair: console.log(text);
  buffer.push(text);
});
