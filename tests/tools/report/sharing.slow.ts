/** The control characters and secrets of a real node reach neither a terminal nor a report. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { once } from "node:events";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { answer } from "../../../lib/tools/report/pages/store_server.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { latestRun } from "../../support/latest_run.ts";
import { type Outcome, outcome } from "../../support/outcome.ts";
import { test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";

const CONTROL = /(?![\t\n])\p{Cc}/u;

/** Returns a node that logs the value of an expression, and refuses requests with it. */
const refusing = (expression: string) =>
  `#!/usr/bin/env -S deno run -A
import { createInterface } from "node:readline";
const text = ${expression};
for await (const line of createInterface(process.stdin)) {
  const { src, dest, body: { type, msg_id } } = JSON.parse(line);
  const body = type === "init" ? { type: "init_ok" } : { type: "error", code: 11, text };
  console.error("got", text);
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, in_reply_to: msg_id } }));
}`;

function gyre(cwd: string, line: string): Promise<Outcome> {
  const main = fileURLToPath(new URL("main.ts", root));
  return outcome([Deno.execPath(), "run", "-A", main, ...line.split(" ")], {
    cwd,
    env: { GYRE_NATIVE: "off" },
  });
}

const reportIn = (folder: string) =>
  Deno.readTextFileSync(`${latestRun(folder)}/index.html`);

test("the control characters of a node or a file name are spelled out", () =>
  inFolder(
    { "echo.ts": refusing(JSON.stringify("busy\r\x1b[2K\x07")) },
    async (folder) => {
      const tested = await gyre(
        folder,
        "test 1 --bin echo.ts --time-limit 0.3 --rate 50 --log-stderr",
      );
      assertStringIncludes(tested.stdout, "busy\\u000d\\u001b[2K");
      doesNotMatch(tested.stdout + tested.stderr + reportIn(folder), CONTROL);
      const { stderr } = await gyre(folder, "sim 1 --bin a\x1b[2K");
      assertStringIncludes(stderr, "a\\u001b[2K");
    },
  ));

test("no report has the value of a script's variable, not even in its player", () =>
  inFolder({
    "echo.ts": refusing("process.env.TOKEN"),
    "test.sh":
      `#!/bin/sh\nexport TOKEN='sesame<"&>sesame'\nmaelstrom test -w echo --bin ./echo.ts\n`,
  }, async (folder) => {
    for (
      const line of [
        "test 1 --time-limit 0.3 --rate 50",
        "sim 1 --seed 2 --only-ops 0 --must-succeed echo",
        "leaks 1 --max-seconds 1",
      ]
    ) {
      await gyre(folder, `${line} --bin . --env OWN=typed-by-hand`);
      const html = reportIn(folder);
      match(
        html,
        RegExp(`${line.split(" ")[0]} 1 .*OWN=\\[hidden].*TOKEN=\\[hidden]`),
      );
      doesNotMatch(html, /sesame/);
      if (line.startsWith("leaks")) continue; // it has no player
      const [, data] = /id="recording">([^<]*)/.exec(html)!;
      const recording = gunzipSync(Buffer.from(data!, "base64")).toString();
      doesNotMatch(recording, /sesame/);
      assertEquals(
        JSON.parse(JSON.parse(recording).messages.at(-1).line).body.text,
        "[hidden]",
      );
    }
  }));

/** Returns each page that `gyre serve` links to, by its path, with the messages of its player. */
async function crawl(store: string): Promise<Map<string, string>> {
  const server = createServer((request, response) =>
    answer(store, request, response)
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const pages = new Map<string, string>();
  const paths = new Set(["/", "/tables/"]);
  try {
    for (const path of paths) {
      const response = await fetch(`http://127.0.0.1:${port}${path}`);
      const text = await response.text();
      // The manual says that the other files of a run show the values.
      if (!response.headers.get("content-type")?.startsWith("text/html")) {
        continue;
      }
      const [, data] = /id="recording">([^<]*)/.exec(text) ?? [];
      const recording = data ? gunzipSync(Buffer.from(data, "base64")) : "";
      pages.set(path, text + recording);
      for (const [, link] of text.matchAll(/href="(\/[^"]*)"/g)) {
        paths.add(link!);
      }
    }
  } finally {
    server.closeAllConnections();
    await once(server.close(), "close");
  }
  return pages;
}

test("whichever command has stored a run, no page has a value of --env or of gyre.json", () =>
  inFolder({
    "echo.ts": refusing("process.env.SAVED + ' ' + process.env.TYPED"),
    "gyre.json": JSON.stringify({
      challenges: Object.fromEntries(
        ["1", "2"].map((
          id,
        ) => [id, { bin: "echo.ts", env: { SAVED: "it's <sesame>" } }]),
      ),
    }),
  }, async (folder) => {
    const lines = [
      "test 1 --time-limit 0.3 --rate 50 --json",
      "test all --time-limit 0.3 --rate 50",
      "sim 1 --seed 2 --only-ops 0 --must-succeed echo",
      "leaks 1 --max-seconds 1",
    ];
    for (const line of lines) {
      await gyre(folder, `${line} --env=TYPED=sesame'2`);
    }
    const store = join(folder, "store");
    const pages = await crawl(store);
    for (const [path, page] of pages) doesNotMatch(page, /sesame/, path);
    const commands = pages.get("/")?.match(/TYPED=\[hidden]/g);
    assertEquals(commands?.length, lines.length + 1); // the table has two runs
  }));
