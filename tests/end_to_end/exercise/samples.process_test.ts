/** `gyre test --samples`, and the choice of the exercise by a plain `gyre test`. */
import {
  deepEqual,
  doesNotMatch,
  equal,
  match,
  throws,
} from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSamples } from "../../../lib/commands/samples/files.ts";
import { exerciseRoleOf } from "../../../lib/tools/runner/exercise_role.ts";
import { inFolder } from "../../commands/folder.ts";
import { gyreIn, nodeWith } from "../../commands/repository.ts";
import { test } from "../../support/permissions.ts";
import { SAMPLES } from "../../support/samples.ts";
import { PAGE } from "./page.ts";

test("samples: the exercise's page reads the same as Windows saves it", () =>
  inFolder({}, (folder) => {
    const path = join(folder, "task.txt");
    for (const encoding of ["utf8", "utf16le"] as const) {
      writeFileSync(path, `\ufeff${PAGE.replaceAll("\n", "\r\n")}`, encoding);
      const read = readSamples(path).map(({ name, input, expected }) => (
        {
          name,
          input: `${input.join("\n")}\n`,
          expected: `${expected.join("\n")}\n`,
        }
      ));
      deepEqual(read, SAMPLES);
    }
  }));

test("samples: missing, incomplete and huge files are errors", () =>
  inFolder({
    "prose": "Hello",
    "half/input-1.txt": "",
    "huge": "x".repeat(5e6),
  }, (folder) => {
    const reading = (name: string) => () => readSamples(join(folder, name));
    throws(reading("prose"), /no samples[^]*Expected Output/);
    throws(reading("."), /no samples[^]*input-1.jsonl/);
    throws(reading("half"), /input-1.txt: a sample needs two files/);
    throws(reading("huge"), /larger than 4 MiB/);
    throws(reading("none"), /does not exist/);
  }));

/** It fails if an earlier run has left its file, and prints only after its input has ended. */
const SHOUT = `import { readFileSync, writeFileSync } from "node:fs";
writeFileSync("state", "", { flag: "wx" });
console.error("a log line");
console.log(readFileSync(0, "utf8").toUpperCase());`;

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
    const passed = await run("--samples task.md --json");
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

Deno.test("exercise: only a program's replies decide whether it solves the exercise", async () => {
  const roleOf = (handlers: Record<string, object>, otherwise?: object) =>
    exerciseRoleOf(({ type }) => {
      const fields = handlers[type] ?? otherwise;
      const reply = fields && { type: `${type}_ok`, ...fields };
      return Promise.resolve({
        type,
        reply,
        hasExited: false,
        lines: [],
        sent: new Set(),
      });
    });
  const pending_count = { count: 0 };
  equal(await roleOf({}), "none");
  equal(await roleOf({}, {}), "none");
  equal(await roleOf({}, { count: 0 }), "none");
  equal(await roleOf({}, { type: "error", code: 10 }), "none");
  equal(await roleOf({ pending_count }, {}), "only");
  equal(await roleOf({ pending_count: { misspelt: 0 }, echo: {} }), "only");
  equal(await roleOf({ pending_count, read: { messages: [] } }), "also");
  equal(
    await roleOf({ pending_count, read: { type: "error", code: 20 } }),
    "also",
  );
});

test("exercise: a program that solves a challenge, too, keeps its table, and the worse result counts", () =>
  inFolder({
    "deno.json": "{}",
    "unique-ids.js": nodeWith(
      'body.type === "generate" ? { id: me + count++ } : body.type === "pending_count" ? { count: 0 } : {}',
    ),
  }, async (cwd) => {
    const { code, stdout } = await gyreIn(
      cwd,
      "test --time-limit 0.3 --fail-fast",
    );
    match(stdout, /^2 .*passed[^]*^Invalid: /m);
    equal(code, 1);
  }));
