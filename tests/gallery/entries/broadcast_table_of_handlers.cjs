#!/usr/bin/env node
// $ gyre test 3a --time-limit 1
const input = require("node:readline").createInterface(process.stdin);

const seen = new Set();

const handlers = {
  init: () => ({}),
  topology: () => ({}),
  broadcast({ message }) {
    // Bug (quoted): 0 is a message, too.
    // Repair: seen.add(message);
    if (message) seen.add(message);
    return {};
  },
  read() {
    return { messages: [...seen] };
  },
};

input.on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { type: `${body.type}_ok`, in_reply_to: body.msg_id };
  Object.assign(reply, handlers[body.type](body));
  console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
});
