/**
 * Small nodes without Gyre, each with one peculiarity:
 * `deno run -A tests/support/runner/nodes.ts crash`.
 */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import process from "node:process";

const [peculiarity] = process.argv.slice(2);
/** More than a JavaScript number can hold. */
const LONG = "9223372036854775807";
let id = "";
let requests = 0;

if (peculiarity === "stay") {
  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.on(signal, () => {});
  }
  const child = spawn(process.execPath, ["eval", "setInterval(() => {}, 1e6)"]);
  console.error(`pids ${process.pid} ${child.pid}`);
  setInterval(() => {}, 1e6); // also after the end of the input
}

function print(dest: string, fields: string): void {
  process.stdout.write(`{"src":"${id}","dest":"${dest}","body":{${fields}}}\n`);
}

createInterface(process.stdin).on("line", (line) => {
  const { src: sender, body } = JSON.parse(line);
  // Some programs keep ids as numbers.
  const src = sender.replace(/\d+/, (digits: string) => String(Number(digits)));
  const { type, msg_id } = body;
  if (type === "init") id = body.node_id;
  else requests++;
  if (peculiarity === "crash" && requests === 3) {
    throw new TypeError("the third request is too much");
  }
  if (peculiarity === "long-ids" && type === "generate") {
    const other = id === "n0" ? "n1" : "n0"; // which returns what it gets
    return print(
      other,
      `"type":"there","id":${LONG},"of":["${src}",${msg_id}]`,
    );
  }
  if (type === "there" || type === "back") {
    const long = line.includes(`"id":${LONG},`) ? LONG : 0;
    const [client, number] = body.of;
    return type === "there"
      ? print(src, `"type":"back","id":${long},"of":["${client}",${number}]`)
      : print(
        client,
        `"type":"generate_ok","in_reply_to":${number},"id":[${long},"${id}",${requests}]`,
      );
  }
  const fields = type === "echo" ? `,"echo":${JSON.stringify(body.echo)}` : "";
  print(src, `"type":"${type}_ok","in_reply_to":${msg_id}${fields}`);
});
