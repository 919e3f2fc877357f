#!/usr/bin/env node
// $ gyre test -w callbacks
// In the smallest run, the count is too low by only one:
// $ gyre sim -w callbacks
const input = require("node:readline").createInterface(process.stdin);

const sentAt = new Map();
let nextId = 0;

function reap() {
  for (const [id, ms] of sentAt) {
    // Bug (quoted): it compares milliseconds with seconds.
    // Repair: if (Date.now() - ms > 2000) sentAt.delete(id);
    if (Date.now() - ms > 2) sentAt.delete(id);
  }
}

setInterval(reap, 500);

input.on("line", (line) => {
  const { src, dest: me, body } = JSON.parse(line);
  const send = (dest, fields) => {
    const body = { ...fields, msg_id: nextId++ };
    console.log(JSON.stringify({ src: me, dest, body }));
  };
  if ("in_reply_to" in body) return sentAt.delete(body.in_reply_to);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === "send_fire_forget") {
    sentAt.set(nextId, Date.now());
    send(body.target, body.payload);
    reply.pending = sentAt.size;
  }
  if (body.type === "pending_count") reply.count = sentAt.size;
  send(src, { ...reply, echo: body.echo });
});
