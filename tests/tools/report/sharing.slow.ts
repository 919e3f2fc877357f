/** The control characters and secrets of a real node reach neither a terminal nor a report. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inFolder } from "../../support/commands/folder.ts";
import fc from "../../support/fast_check.ts";
import { isFull } from "../../support/form.ts";
import { latestRun } from "../../support/latest_run.ts";
import { type Outcome, outcome } from "../../support/outcome.ts";
import { test } from "../../support/permissions.ts";
import {
  assertLacks,
  LONG_VALUES,
  SPELLINGS,
} from "../../support/report/secret_values.ts";
import { recordingIn, sharedFiles } from "../../support/report/served.ts";
import { quoted } from "../../../lib/tools/util/shell.ts";
import { root } from "../../support/root.ts";

const CONTROL = /(?![\t\n])\p{Cc}/u;

/** Returns a node that logs the value of an expression, and refuses requests with it. */
const refusing = (expression: string) => `#!/usr/bin/env -S deno run -A
import { createInterface } from "node:readline";
const text = ${expression};
for await (const line of createInterface(process.stdin)) {
  const { src, dest, body: { type, msg_id } } = JSON.parse(line);
  const body = type === "init" ? { type: "init_ok" } : { type: "error", code: 11, text };
  console.error("got", text);
  console.log(JSON.stringify({ src: dest, dest: src, body: { ...body, in_reply_to: msg_id } }));
}`;

const GYRE = ["run", "-A", fileURLToPath(new URL("main.ts", root))];

function gyre(cwd: string, line: string, ...more: string[]): Promise<Outcome> {
  return outcome([Deno.execPath(), ...GYRE, ...line.split(" "), ...more], {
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

/** Returns the first line of JSON that a watch prints, and ends the watch. */
async function watchOnce(cwd: string, line: string, flag: string) {
  const child = spawn(Deno.execPath(), [...GYRE, ...line.split(" "), flag], {
    cwd,
    env: { ...process.env, GYRE_NATIVE: "off" },
    stdio: ["pipe", "pipe", "ignore"],
  });
  const [json] = await once(createInterface(child.stdout), "line");
  child.kill("SIGINT");
  await once(child, "close");
  return json as string;
}

/** Runs each command on a node that prints its variables, and returns all that Gyre shares. */
async function runEachCommand(folder: string, flag: string) {
  const outputs = new Map<string, string>();
  const short = "--time-limit 0.3 --rate 50";
  const watch = `test 1 ${short} --watch --json`;
  outputs.set(watch, await watchOnce(folder, watch, flag));
  await gyre(folder, `test all ${short}`, flag); // stores a table
  const sim = "sim 1 --seed 2 --only-ops 0 --must-succeed echo --json";
  for (
    const line of [
      `test all ${short} --json`,
      "leaks 1 --max-seconds 1 --json",
      sim,
    ]
  ) {
    const { stdout, stderr } = await gyre(folder, line, flag);
    outputs.set(line, stdout);
    // The terminal's command must work as it is.
    if (line === sim) {
      assertStringIncludes(stderr, quoted(flag).split("\n")[0]!);
    }
  }
  outputs.set("show", (await gyre(folder, "show --json")).stdout);
  for (const output of outputs.values()) {
    for (const line of output.trimEnd().split("\n")) JSON.parse(line);
  }
  const replayed = await gyre(folder, "replay n0");
  assertStringIncludes(replayed.stdout, "The replay has repeated the run");
  return new Map([...outputs, ...sharedFiles(join(folder, "store"))]);
}

// For each change, tests/commands/shared_outputs.process_test.ts covers this rule.
test(
  "whichever command runs a node, no page, served file or JSON has a value of --env or of gyre.json",
  { ignore: !isFull },
  () =>
    fc.assert(
      fc.property(LONG_VALUES, LONG_VALUES, (typed, SAVED) => {
        const spellings = Object.values(SPELLINGS)
          .flatMap((spell) => [typed, SAVED].map(spell));
        const entry = { bin: "echo.ts", env: { SAVED } };
        return inFolder({
          "echo.ts": refusing(JSON.stringify(spellings.join(" and "))),
          "gyre.json": JSON.stringify({ challenges: { 1: entry, 2: entry } }),
        }, async (folder) => {
          const outputs = await runEachCommand(folder, `--env=TYPED=${typed}`);
          for (const [name, output] of outputs) {
            assertLacks(output, typed, name);
            assertLacks(output, SAVED, name);
          }
          assert(
            [...outputs.keys()].some((name) => name.startsWith("/tables/")),
          );
          // Each run of a table has its own row.
          assertEquals(
            outputs.get("served /")?.match(/TYPED=\[hidden]/g)?.length,
            7,
          );
        });
      }),
      { numRuns: 10, endOnFailure: true },
    ),
);
