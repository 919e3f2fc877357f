#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const input = require("node:readline").createInterface(process.stdin);

input.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  // Bug (not named): the field has another name.
  // Repair: const reply = { type: `${body.type}_ok`, echo: body.echo };
  const reply = { type: `${body.type}_ok`, text: body.echo };
  reply.in_reply_to = body.msg_id;
  const text = JSON.stringify({ src: dest, dest: src, body: reply });
  console.log(text);
});
