/** The control characters and secrets of a real node reach neither a terminal nor a report. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inFolder } from "../../support/commands/folder.ts";
import { latestRun } from "../../support/latest_run.ts";
import { type Outcome, outcome } from "../../support/outcome.ts";
import { test } from "../../support/permissions.ts";
import {
  everyResponse,
  pathsIn,
  recordingIn,
} from "../../support/report/served.ts";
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
      const recording = recordingIn(html);
      doesNotMatch(recording, /sesame/);
      assertEquals(
        JSON.parse(JSON.parse(recording).messages.at(-1).line).body.text,
        "[hidden]",
      );
    }
  }));

test("whichever command has stored a run, no response and no public file has a value of --env or of gyre.json", () =>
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
    const pages = everyResponse(store);
    for (const [path, page] of pages) doesNotMatch(page, /sesame/, path);
    for (const path of pathsIn(store)) {
      const { isFile, mode } = Deno.statSync(store + path);
      const isPrivate = mode === null || (mode & 0o077) === 0;
      if (!isFile || isPrivate) continue;
      doesNotMatch(Deno.readTextFileSync(store + path), /sesame/, path);
    }
    const commands = pages.get("/")?.match(/TYPED=\[hidden]/g);
    assertEquals(commands?.length, lines.length + 1); // the table has two runs
  }));
