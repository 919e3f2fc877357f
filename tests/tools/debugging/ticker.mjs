// A node that sends batches, for the tests of gyre replay. Its argument changes its behaviour.
import process from "node:process";
import { createInterface } from "node:readline";

const [mode] = process.argv.slice(2);
let batch = [];
let isReady = false;

function send(dest, body) {
  console.log(JSON.stringify({ src: "n0", dest, body }));
}

createInterface(process.stdin).on("line", (line) => {
  const { src, body: { type, msg_id, message } } = JSON.parse(line);
  const reply = () =>
    send(src, { type: isReady ? `${type}_ok` : "error", in_reply_to: msg_id });
  if (type === "init") {
    return setTimeout(() => {
      isReady = true;
      reply();
    }, 50);
  }
  if (type === "crash") throw new Error(mode ?? "oops");
  if (type === "hang" && !mode) return;
  if (type === "misaddress") send("n5", { type: "gossip", msg_id: 77 });
  reply();
  if (type !== "broadcast") return;
  // A tick without the value comes first.
  send("n1", { type: "batch", values: [] });
  batch.push(message);
  setTimeout(() => {
    send("n1", { type: "batch", values: batch });
    if (mode === "retries") send("n1", { type: "batch", values: batch });
    batch = [];
  }, 100);
});
