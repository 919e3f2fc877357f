/** Tests that stop early in real time, where another thread makes the checks. */
import { assertEquals } from "@std/assert";
import { match } from "node:assert/strict";
import { join } from "node:path";
import { latestRun } from "../../support/latest_run.ts";
import { test } from "../../support/permissions.ts";
import { inFolder } from "../../support/commands/folder.ts";
import {
  DUPLICATE_IDS,
  gyreIn,
  nodeWith,
} from "../../support/commands/repository.ts";

/** Without the tracer, no repeat looks for lines. */
const NO_LINES = { GYRE_NATIVE: "off" };

async function resultsOf(source: string, line: string, env = {}) {
  let results = { verdict: "", stoppedEarly: false, text: [""] };
  await inFolder({ "main.js": source, "deno.json": "{}" }, async (cwd) => {
    await gyreIn(cwd, `test ${line} --bin main.js --node-count 2 --rate 50`, {
      ...NO_LINES,
      ...env,
    });
    const file = join(latestRun(cwd), "results.json");
    results = JSON.parse(Deno.readTextFileSync(file));
  });
  return results;
}

test("fail fast: a test stops early if it is on", async () => {
  const results = await resultsOf(
    DUPLICATE_IDS,
    "2 --json --fail-fast --time-limit 100",
  );
  assertEquals([results.verdict, results.stoppedEarly], ["invalid", true]);
  match(results.text.join("\n"), /both got 0[^]*stopped early/);
});

test("fail fast: under the name maelstrom, a test runs to the end", async () => {
  const { verdict, stoppedEarly } = await resultsOf(
    DUPLICATE_IDS,
    "2 --time-limit 3",
    { GYRE_NAME: "maelstrom" },
  );
  assertEquals([verdict, stoppedEarly], ["invalid", undefined]);
});

test("fail fast: the other thread sees late replies, and tells 1.0 from 2.0", async () => {
  const late = nodeWith(
    "await new Promise((done) => setTimeout(done, 400, { id: count++ }))",
  );
  const floats = nodeWith("{ id: `FLOAT${me[1]}${count++}` }").replace(
    "body: reply })",
    'body: reply }).replace(/"FLOAT(\\d+)"/, "1$1.0")',
  );
  const [stopped, passed] = await Promise.all([
    resultsOf(late, "2 --time-limit 100"),
    resultsOf(floats, "2 --time-limit 3"),
  ]);
  assertEquals([stopped.stoppedEarly, passed.verdict], [true, "valid"]);
});
