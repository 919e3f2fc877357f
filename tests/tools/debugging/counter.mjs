// A counter in lin-kv, for the tests of gyre replay. Its argument changes its behaviour.
import process from "node:process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const [mode] = process.argv.slice(2);
const calls = new Map();
const seen = [];
let id;
let nextId = 100;

function send(dest, body) {
  console.log(JSON.stringify({ src: id, dest, body }));
}

if (mode === "swaps") setInterval(() => id && send("n1", { type: "tick" }), 50);

function call(body) {
  send("lin-kv", { ...body, msg_id: nextId });
  return new Promise((resolve) => calls.set(nextId++, resolve));
}

async function handle({ type, node_id, delta, message }) {
  if (type === "init") id = node_id;
  if (type === "tell") seen.unshift(message);
  if (type === "read") return { messages: seen };
  if (type !== "add") return {};
  if (mode === "crashes") throw new Error("no additions");
  if (mode === "syncs") await call({ type: "write", key: "sync" });
  if (mode === "swaps") await call({ type: "read", key: "other" });
  const more = mode === "asks-more" && { exact: true };
  const { value } = await call({ type: "read", key: "sum", ...more });
  if (mode === "retries") {
    await Promise.race([call({ type: "read", key: "sum" }), sleep(10)]);
    return { error: "timeout" };
  }
  console.error(`read ${value}`);
  return { sum: mode === "fixed" ? value + delta : delta };
}

createInterface(process.stdin).on("line", async (line) => {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to) return calls.get(body.in_reply_to)(body);
  const fields = await handle(body);
  send(src, { type: `${body.type}_ok`, ...fields, in_reply_to: body.msg_id });
});
