#!/usr/bin/env node
// A broadcast node that never repeats a lost message. Its argument says how it sends one.
const style = process.argv[2];
const values = [];
const acks = new Map();

function send(src, dest, body) {
  console.log(JSON.stringify({ src, dest, body }));
}

async function call(name, message) {
  const msg_id = message + 1;
  const ack = new Promise((resolve) => acks.set(msg_id, resolve));
  send(name, name === "n0" ? "n1" : "n0", { type: "tell", message, msg_id });
  if (style === "sleep") {
    await new Promise((resolve) => setTimeout(resolve, 3_600_000));
  }
  await ack; // waits
}

require("node:readline").createInterface(process.stdin).on("line", (line) => {
  const { src, dest, body: { type, message, msg_id, in_reply_to } } = JSON
    .parse(line);
  if (type === "tell_ok") return acks.get(in_reply_to)();
  if (message !== undefined) values.push(message);
  if (type === "broadcast") call(dest, message);
  while (type === "read" && style === "loop") values.length = 0; // loops
  const messages = type === "read" ? values : undefined;
  send(dest, src, { type: `${type}_ok`, in_reply_to: msg_id, messages });
});
