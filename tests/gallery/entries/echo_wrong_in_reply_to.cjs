#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const input = require("node:readline").createInterface(process.stdin);

input.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, echo: body.echo };
  // Bug (quoted): this is not the id of the request.
  // Repair: reply.in_reply_to = body.msg_id;
  reply.in_reply_to = body.msg_id + 1;
  const text = JSON.stringify({ src: dest, dest: src, body: reply });
  console.log(text);
});
