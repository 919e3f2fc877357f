#!/usr/bin/env node
// $ gyre test -w callbacks
// $ gyre sim -w callbacks --ops 1 --seeds 1
const input = require("node:readline").createInterface(process.stdin);

const pending = new Map();
let nextId = 0;

setInterval(() => {
  for (const [id, { ms }] of pending) {
    // Bug (quoted): the reaper doesn't call the callback.
    // Repair: if (Date.now() - ms > 2000) settle(id, new Error("timeout"));
    if (Date.now() - ms > 2000) pending.delete(id);
  }
}, 500);

function settle(id, result) {
  const rpc = pending.get(id);
  pending.delete(id);
  rpc?.callback(result);
}

input.on("line", (line) => {
  const { src, dest: me, body } = JSON.parse(line);
  const send = (dest, fields) => {
    const body = { ...fields, msg_id: nextId++ };
    console.log(JSON.stringify({ src: me, dest, body }));
  };
  if ("in_reply_to" in body) return settle(body.in_reply_to, body);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  if (body.type === "send_fire_forget") {
    const id = nextId;
    const callback = () => console.error(`gyre-callback(${id})`);
    pending.set(id, { ms: Date.now(), callback });
    send(body.target, body.payload);
    reply.pending = pending.size;
  }
  if (body.type === "pending_count") reply.count = pending.size;
  send(src, reply);
});
