/** `gyre playground`, on free ports of this machine. */
import { Buffer } from "node:buffer";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { assertEquals } from "@std/assert";
import { main as playground } from "../../../lib/commands/playground/main.ts";
import { folderWith, posixTest } from "../../support/languages/fakes.ts";
import { captureConsole } from "../helpers.ts";

import { get, whileServing } from "../serving.ts";

const showPage = (...args: string[]) =>
  playground(args, undefined, (name) => Buffer.from(`the file ${name}`));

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
    assertEquals(
      [codes, readFileSync(file, "utf8"), printed.lines],
      [[0, 1], "the file playground.html", [
        `playground: ${file}`,
        "! gyre playground: no bundler",
      ]],
    );
  },
);
