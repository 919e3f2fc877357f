#!/usr/bin/env node
// $ gyre test 1 --time-limit 1
const input = require("node:readline").createInterface(process.stdin);

const pending = new Map();
let me, lastId = 0;

function send(dest, body) {
  console.log(JSON.stringify({ src: me, dest, body }));
}

function rpc(dest, body) {
  return new Promise((resolve, reject) => {
    pending.set(++lastId, { resolve, reject });
    send(dest, { ...body, msg_id: lastId });
  });
}

function settle({ resolve, reject }, body) {
  if (body.type === "error") reject(new Error("refused"));
  else resolve(body);
}

function warmUp() {
  // Bug: the key may not exist, and nothing catches that error.
  // Repair: rpc("lin-kv", { type: "read", key: "echo" }).catch(() => {});
  rpc("lin-kv", { type: "read", key: "echo" });
}

input.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  me = dest;
  if (body.in_reply_to) return settle(pending.get(body.in_reply_to), body);
  if (body.type === "echo") warmUp();
  send(src, { ...body, type: `${body.type}_ok`, in_reply_to: body.msg_id });
});
