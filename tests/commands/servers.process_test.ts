/** `gyre serve` and `gyre playground`, on free ports of this machine. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { Server } from "node:http";
import { join } from "node:path";
import process from "node:process";
import { assertEquals } from "@std/assert";
import { PLAYGROUND } from "../../lib/commands/playground/flags.ts";
import { main as playground } from "../../lib/commands/playground/main.ts";
import { SERVE } from "../../lib/commands/serve/flags.ts";
import { main as serve } from "../../lib/commands/serve/main.ts";
import { parseWithoutHelp } from "../../lib/util/command_line.ts";
import { deferred } from "../../lib/util/deferred.ts";
import { replaced } from "../support/replaced.ts";
import { folderWith, posixTest } from "../tools/languages/fakes.ts";
import { captureConsole, refusals } from "./helpers.ts";

const RUN = "store/echo/20261201T000000.000Z";

const showPage = (...args: string[]) =>
  playground(args, undefined, (name) => Buffer.from(`the file ${name}`));

/** Starts a command that serves, and closes its server after `use`. Returns the output and the exit code. */
async function whileServing(
  start: () => Promise<number>,
  use: (url: string, port: string) => Promise<void>,
) {
  using printed = captureConsole();
  const { listen } = Server.prototype;
  const listening = deferred<Server>();
  using _ = replaced<object>(Server.prototype, {
    listen(this: Server, ...args: []) {
      this.once("listening", () => listening.resolve(this));
      return listen.apply(this, args as never);
    },
  });
  const running = start();
  const server = await listening.promise;
  const port = String((server.address() as { port: number }).port);
  try {
    await use(`http://127.0.0.1:${port}`, port);
  } finally {
    server.close();
    server.closeAllConnections();
  }
  const code = await running;
  return [...printed.lines.map((line) => line.replace(port, "PORT")), code];
}

async function get(url: string) {
  const response = await fetch(url);
  const { status, headers } = response;
  return [status, headers.get("content-type"), await response.text()];
}

function inDirectory(folder: string) {
  const cwd = () => folder;
  const replacements = [replaced(process, { cwd }), replaced(Deno, { cwd })];
  return {
    [Symbol.dispose]: () =>
      replacements.forEach((one) => one[Symbol.dispose]()),
  };
}

posixTest(
  "playground: it serves only its page, and says so if the port is taken",
  async () => {
    const output = join(folderWith(), "page.html");
    const page = [200, "text/html; charset=utf-8", "the file playground.html"];
    const lines = await whileServing(
      () => showPage("--port", "0", "--output", output),
      async (url, port) => {
        assertEquals(await get(`${url}/?a=1`), page);
        const [status, , text] = await get(`${url}/other`);
        assertEquals([status, text], [404, "There is only /"]);
        assertEquals(await showPage("--port", port), 1);
      },
    );
    assertEquals(lines, [
      `playground: ${output}`,
      "playground: http://127.0.0.1:PORT/ (Ctrl+C ends it)",
      "! gyre playground: port PORT is taken: --port names another",
      0,
    ]);
  },
);

posixTest(
  "playground: --build writes the page into a new folder, or says why there is none",
  async () => {
    using printed = captureConsole();
    const file = join(folderWith(), "a/b/page.html");
    const args = ["--build", "--output", file];
    const fail = () => {
      throw new Error("no bundler");
    };
    const codes = [
      await showPage(...args),
      await playground(args, undefined, fail),
    ];
    assertEquals([codes, readFileSync(file, "utf8"), printed.lines], [
      [0, 1],
      "the file playground.html",
      [`playground: ${file}`, "! gyre playground: no bundler"],
    ]);
  },
);

posixTest(
  "serve: it serves the runs of the working directory, and says so if the port is taken",
  async () => {
    using _ = inDirectory(folderWith({ [`${RUN}/jepsen.log`]: "a log" }));
    const lines = await whileServing(
      () => serve(["-p", "0"]),
      async (url, port) => {
        const path = RUN.replace("store", "");
        assertEquals((await get(`${url}${path}/jepsen.log`))[2], "a log");
        assertEquals(await serve(["--port", port]), 1);
      },
    );
    assertEquals(lines, [
      "1 run: http://127.0.0.1:PORT/ (Ctrl+C ends it)",
      "! gyre serve: port PORT is taken: use --port",
      0,
    ]);
  },
);

posixTest("serve: without runs, it says how to get one", async () => {
  const folder = folderWith();
  using _ = inDirectory(folder);
  using printed = captureConsole();
  assertEquals([await serve(["-p", "0"]), ...printed.lines], [
    1,
    `! gyre serve: there are no runs in ${folder}/store. Run gyre test in this directory first: its report will be store/latest/index.html`,
  ]);
});

Deno.test("servers: a port is a number up to 65535", async () => {
  for (const line of [SERVE, PLAYGROUND]) {
    const messages = await refusals(
      ["--port 65535", "--port 65536", "--port=-1"],
      (args) => parseWithoutHelp(line as typeof SERVE, args),
    );
    assertEquals(messages.map((text) => text === "accepted"), [
      true,
      false,
      false,
    ]);
  }
});
