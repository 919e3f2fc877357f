#!/usr/bin/env node
// $ gyre test 3b --node-count 2 --latency 200 --time-limit 2
const input = require("node:readline").createInterface(process.stdin);

const seen = new Set();
const pending = new Map();
let lastId = 0;

function send(src, dest, body) {
  console.log(JSON.stringify({ src, dest, body }));
}

function share(src, message) {
  const msg_id = ++lastId;
  pending.set(msg_id, { message });
  send(src, src === "n0" ? "n1" : "n0", { type: "share", message, msg_id });
  setTimeout(() => pending.delete(msg_id) && share(src, message), 300);
}

input.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  if (body.in_reply_to) {
    // Bug: after a retry, the first attempt is no longer pending.
    seen.add(pending.get(body.in_reply_to).message);
    return pending.delete(body.in_reply_to);
  }
  if ("message" in body) seen.add(body.message);
  if (body.type === "broadcast") share(dest, body.message);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === "read") reply.messages = [...seen];
  send(dest, src, reply);
});
