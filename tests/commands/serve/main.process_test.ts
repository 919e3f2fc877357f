/** `gyre serve`, on free ports of this machine. */
import process from "node:process";
import { assertEquals } from "@std/assert";
import { PLAYGROUND } from "../../../lib/commands/playground/flags.ts";
import { SERVE } from "../../../lib/commands/serve/flags.ts";
import { main as serve } from "../../../lib/commands/serve/main.ts";
import { parseWithoutHelp } from "../../../lib/util/command_line.ts";
import { replaced } from "../../support/replaced.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { captureConsole, refusals } from "../helpers.ts";

import { get, whileServing } from "../serving.ts";

const RUN = "store/echo/20261201T000000.000Z";

function inDirectory(folder: string) {
  const cwd = () => folder;
  const replacements = [replaced(process, { cwd }), replaced(Deno, { cwd })];
  return {
    [Symbol.dispose]: () =>
      replacements.forEach((one) => one[Symbol.dispose]()),
  };
}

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
  assertEquals(
    [await serve(["-p", "0"]), ...printed.lines],
    [
      1,
      `! gyre serve: there are no runs in ${folder}/store. Run gyre test in this directory first: its report will be store/latest/index.html`,
    ],
  );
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
