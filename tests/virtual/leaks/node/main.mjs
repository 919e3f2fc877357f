// A broadcast node that sends each value to each peer until it is acknowledged.
// Usage: node main.mjs table|small|recursive|fixed|patient
import process from "node:process";
import { createInterface } from "node:readline";

const variant = process.argv[2];
const deadline =
  { small: 500, recursive: 500, fixed: 500, patient: 60_000 }[variant];
const callbacks = new Map();
const values = new Set();
let me, peers, records;
let lastId = 0;

function send(dest, body) {
  console.log(JSON.stringify({ src: me, dest, body }));
}

function call(dest, body) {
  return new Promise((resolve) => {
    const msg_id = ++lastId;
    callbacks.set(msg_id, resolve);
    send(dest, { ...body, msg_id });
    // V8 stores this object in 80 bytes.
    if (variant === "small") {
      records = { records, msg_id, a: 0, b: 0, c: 0, d: 0, e: 0 };
    }
    setTimeout(resolve, 500);
    if (deadline) setTimeout(() => callbacks.delete(msg_id), deadline);
  });
}

async function deliver(peer, message) {
  while (!await call(peer, { type: "gossip", message }));
}

async function deliverAgain(peer, message) {
  return await call(peer, { type: "gossip", message }) ??
    await deliverAgain(peer, message);
}

createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  if ("in_reply_to" in body) {
    callbacks.get(body.in_reply_to)?.(body);
    return void callbacks.delete(body.in_reply_to);
  }
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  me = dest;
  if ("message" in body) values.add(body.message);
  if (body.type === "init") peers = body.node_ids.filter((id) => id !== me);
  if (body.type === "read") reply.messages = [...values];
  if (body.type === "broadcast") {
    const tell = variant === "recursive" ? deliverAgain : deliver;
    for (const peer of peers) tell(peer, body.message);
  }
  send(src, reply);
});
