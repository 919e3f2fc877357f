/** No command line ends in a stack of Gyre's own code. */
import { doesNotMatch } from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import process from "node:process";
import type { COMMANDS } from "../../lib/commands/commands.ts";
import { test } from "../support/permissions.ts";
import { inFolder } from "../support/commands/folder.ts";
import { GYRE } from "../support/commands/repository.ts";

/** A command has no line without arguments if that would take a fixed port, or much time. */
const LINES: Record<keyof typeof COMMANDS, string[]> = {
  test: [
    "",
    "1",
    "1 --watch",
    "all --save",
    "-w echo --virtual-time",
    "--samples .",
  ],
  sim: ["--seed 1 --ops 1", "3b", "1 --node node.ts"],
  leaks: ["", "3b"],
  show: ["", "."],
  replay: ["", "n1"],
  serve: ["--port 0"],
  new: ["", "."],
  playground: ["."],
  up: ["", "-- ."],
  ask: ["", "n1 echo"],
  status: [""],
};
/** Matches the output of a command that now waits for the user. */
const WAITING = /Ctrl-C|http:\/\//;
async function outputOf(
  line: string,
  cwd: string,
  server: string,
): Promise<string> {
  const [deno, ...args] = [...GYRE, ...line.trim().split(" ")];
  const env = { ...process.env, NO_COLOR: "1", NATS_URL: server };
  const child = spawn(deno, args, { cwd, env });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) {
    stream.on("data", (text) => {
      output += text;
      if (WAITING.test(output) && !child.killed) child.kill("SIGINT");
    });
  }
  await once(child, "close");
  return output;
}

test("no command prints a stack in an empty folder", async () => {
  // This server refuses each login, and keeps the commands away from a real cluster.
  const server = createServer((socket) => {
    socket.on("error", () => {}).write('INFO {"version":"2.10.0"}\r\n');
    socket.once("data", () => socket.end("-ERR 'Authorization Violation'\r\n"));
  }).listen(0, "127.0.0.1");
  // A server of Deno 2.7 is not disposable.
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(async () => void await once(server.close(), "close"));
  await once(server, "listening");
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const [name, lines] of Object.entries(LINES)) {
    await Promise.all(lines.map((line) =>
      inFolder({}, async (cwd) => {
        const output = await outputOf(`${name} ${line}`, cwd, address);
        doesNotMatch(output, /^$|\n +at |Uncaught|\bE[A-Z]{4,}:/);
      })
    ));
  }
});
