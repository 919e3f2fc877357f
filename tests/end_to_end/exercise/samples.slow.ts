/** `gyre test --samples` and a plain `gyre test`, with real programs. */
import { deepEqual, doesNotMatch, equal, match } from "node:assert/strict";
import { existsSync } from "node:fs";
import { inFolder } from "../../support/commands/folder.ts";
import { gyreIn, nodeWith } from "../../support/commands/repository.ts";
import { test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";
import { PAGE } from "./page.ts";

/** It fails if an earlier run has left its file, and prints only after its input has ended. */
const SHOUT = `import { readFileSync, writeFileSync } from "node:fs";
writeFileSync("state", "", { flag: "wx" });
console.error("a log line");
console.log(readFileSync(0, "utf8").toUpperCase());`;

/** Its second workload has a name that Gyre also knows. */
const ON_LIBRARY = `import { run } from "${root}lib/core/stdio/mod.ts";
import { callbacks } from "${root}lib/protocols/solutions/callbacks.ts";
Deno.exit(await run({
  nothing: { does: "", load: () => () => {} },
  echo: { does: "", load: () => callbacks },
}));`;

const IDS_AND_COUNT = nodeWith(
  'body.type === "generate" ? { id: me + count++ } : body.type === "pending_count" ? { count: 0 } : {}',
);

test("samples: each has a row, a failure has its evidence, and a pass its limit", () =>
  inFolder({
    "deno.json": "{}",
    "main.js": SHOUT,
    "task.md": "Input\n$(a) %s \\n\nOutput\n$(A) %S \\N",
    "s/input-2.jsonl": "\ufeffa b\r\n",
    "s/expected-2.txt": "A C\r\n",
    "s/input-10.jsonl": "a\nb",
    "s/expected-10.txt": "A",
  }, async (cwd) => {
    const run = (flags: string) => gyreIn(cwd, `test ${flags} --bin main.js`);
    const failed = await run("--samples s");
    equal(failed.code, 1);
    match(
      failed.stdout,
      /^Invalid: 2 of 2 .*\n {2}1 {2}failed {2}input-2.jsonl\n {2}2 {2}failed/,
    );
    match(
      failed.stdout,
      /A «C»\n.*A «B»\n.*stderr:\n +a log line[^]*line 2 .* not expected/,
    );
    doesNotMatch(failed.stdout + failed.stderr, /Cause|lin-kv|Maelstrom/);
    const passed = await run("--samples task.md --json --strict");
    equal(passed.code, 0, passed.stdout);
    const { samples, text } = JSON.parse(passed.stdout);
    deepEqual(samples[0].stdout, ["$(A) %S \\N"]);
    match(text.at(-1), /Only these samples ran/);
    for (const other of ["3c", "--rate 1"]) {
      match(
        (await run(`${other} --samples s`)).stderr,
        /only the samples: leave out/,
      );
    }
  }));

test("samples: a line that is missing with an open stdin, too, gets no cause", () =>
  inFolder({
    "deno.json": "{}",
    "reaper.cjs": 'require("node:process").on("exit", () => console.log(1))',
    "task": "Input\n1\nOutput\n1\n2",
  }, async (cwd) => {
    const { stdout } = await gyreIn(cwd, "test --samples task");
    match(stdout, /exited with code 0 after 1 of 2 lines/);
    doesNotMatch(stdout, /Cause/);
  }));

test("samples: a node on the library passes, and gets its arguments", () =>
  inFolder(
    { "task": PAGE, "deno.json": "{}", "main.ts": ON_LIBRARY },
    async (cwd) => {
      const run = async (flags: string) =>
        (await gyreIn(cwd, `test ${flags} --bin main.ts -- echo`)).stdout;
      match(
        await run("--samples task"),
        /^Valid: 2 samples passed\.[^]*Gyre added/,
      );
      match(
        await run("-w callbacks --time-limit 0.3"),
        /^Valid: both sample[^]*without --first-msg-id 0/,
      );
    },
  ));

test("exercise: a program that solves a challenge, too, keeps its table, and the worse result counts", () =>
  inFolder({
    "deno.json": "{}",
    "unique-ids.js": IDS_AND_COUNT,
  }, async (cwd) => {
    const { code, stdout } = await gyreIn(
      cwd,
      "test --time-limit 0.3 --fail-fast",
    );
    match(stdout, /^2 .*passed[^]*^Invalid: /m);
    equal(code, 1);
  }));

test("exercise: with only --bin, it replaces the test unless the program solves a challenge, too", () =>
  inFolder({
    "deno.json": "{}",
    "only.js": nodeWith('body.type === "pending_count" ? { count: 0 } : {}'),
    "also.js": IDS_AND_COUNT,
  }, async (cwd) => {
    const run = (file: string) =>
      gyreIn(cwd, `test --time-limit 0.3 --fail-fast --bin ${file}`);
    const hasExercised = () => existsSync(`${cwd}/store/callbacks`);
    match(
      (await run("also.js")).stderr,
      /For the callback exercise, add -w callbacks/,
    );
    equal(hasExercised(), false);
    match((await run("only.js")).stderr, /so Gyre tests the callback exercise/);
    equal(hasExercised(), true);
    const leaks = await gyreIn(cwd, "leaks --max-seconds 0.1 --bin only.js");
    match(leaks.stderr, /^gyre leaks: .*so Gyre tests the callback exercise/m);
  }));
