// The small library that the gallery's nodes share.
const { createInterface } = require("node:readline");

const handlers = { init() {}, topology() {} };
const callbacks = new Map();
let lastId = 0;

const node = module.exports = {
  id: "",
  peers: [],
  /** The next node in a ring of all nodes. */
  next: "",
  /** A handler returns the fields of its reply. Only a message with a msg_id gets one. */
  on: (type, handler) => handlers[type] = handler,
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  send(dest, body) {
    console.log(JSON.stringify({ src: node.id, dest, body }));
  },
  /** Resolves with the reply, which may be an error, or with nothing after the timeout. */
  rpc(dest, body, timeoutMs) {
    const { msg_id = ++lastId } = body;
    node.send(dest, { ...body, msg_id });
    return new Promise((resolve) => {
      callbacks.set(msg_id, resolve);
      timeoutMs && setTimeout(resolve, timeoutMs);
    });
  },
  /** Returns the requests for one key of a store. */
  key: (store, key) => ({
    read: () => node.rpc(store, { type: "read", key }),
    write: (value) => node.rpc(store, { type: "write", key, value }),
    cas: (from, to, create_if_not_exists = true) =>
      node.rpc(store, { type: "cas", key, from, to, create_if_not_exists }),
  }),
};

async function receive(line) {
  const { src, body } = JSON.parse(line);
  const { type, msg_id, in_reply_to } = body;
  if (in_reply_to) return callbacks.get(in_reply_to)?.(body);
  if (type === "init") {
    node.id = body.node_id;
    node.peers = body.node_ids.filter((id) => id !== node.id);
    node.next = node.peers.find((id) => id > node.id) ?? node.peers[0];
  }
  if (!handlers[type]) throw new Error(`No handler for ${line}`);
  const reply = { type: `${type}_ok`, ...await handlers[type](body, src) };
  if (msg_id !== undefined) node.send(src, { ...reply, in_reply_to: msg_id });
}

createInterface(process.stdin).on("line", receive);
