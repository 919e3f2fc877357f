#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const input = require("node:readline").createInterface(process.stdin);

input.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, echo: body.echo };
  reply.in_reply_to = body.msg_id;
  // Bug (quoted): the reply has the addresses of the request.
  // Repair: const text = JSON.stringify({ src: dest, dest: src, body: reply });
  const text = JSON.stringify({ src, dest, body: reply });
  if (!body.in_reply_to) console.log(text);
});
