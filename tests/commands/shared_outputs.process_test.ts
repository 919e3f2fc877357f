/** No page, served file or JSON output has a value of `--env` that a node has repeated. */
import { join } from "node:path";
import process from "node:process";
import { assertEquals, assertStringIncludes } from "@std/assert";
import { eachChallenge } from "../../lib/commands/challenges/each_challenge.ts";
import { main as show } from "../../lib/commands/show/main.ts";
import { TEST_COMMAND } from "../../lib/commands/test/main.ts";
import { WorkloadError } from "../../lib/tools/modules/workload_error.ts";
import { UsageError } from "../../lib/util/usage.ts";
import fc from "../support/fast_check.ts";
import { byForm } from "../support/form.ts";
import { posixTest } from "../support/languages/fakes.ts";
import { latestRun } from "../support/latest_run.ts";
import { replaced } from "../support/replaced.ts";
import {
  assertLacks,
  LONG_VALUES,
  SPELLINGS,
} from "../support/report/secret_values.ts";
import { sharedFiles } from "../support/report/served.ts";
import type { FakeNode, Fields } from "../support/runner/fake_machine.ts";
import { fakeComputer } from "./fake_computer.ts";
import { captureConsole, words } from "./helpers.ts";

type Outlet = (text: string, node: FakeNode) => Fields;

/** The ways in which a text can leave a node. */
const OUTLETS = {
  reply: (echo) => ({ echo }),
  key: (text) => ({ echo: { [text]: text.split("\n") } }),
  error: (text) => ({ type: "error", code: 13, text }),
  type: (type) => ({ type }),
  address: (text, node) => (node.send(text, { type: "hello" }), {}),
  line: (text, node) => (node.options.onLine(text.replaceAll("\n", " ")), {}),
  crash: (text, node) => (node.crash(`Error: ${text}`), {}),
} satisfies Record<string, Outlet>;

/** Runs `gyre test --json`, and returns its stdout. */
async function testWithJson(line: string, value: string, changes = {}) {
  using printed = captureConsole();
  await eachChallenge({ ...TEST_COMMAND, gyre: "gyre", ...changes }, [
    ...words(`${line} --json --time-limit 0.2 --seed 3 --bin`),
    Deno.execPath(),
    `--env=KEY=${value}`,
  ]);
  return printed.lines.filter((line) => !line.startsWith("! ")).join("\n");
}

async function showJson(run: string): Promise<string> {
  let text = "";
  const write = (batch: string, done: () => void) => (text += batch, done());
  using _stdout = replaced<object>(process, { stdout: { on() {}, write } });
  using _console = captureConsole();
  await show([run, "--json"]);
  return text;
}

/** Runs a node that logs a text and gives it to an outlet, and checks all that Gyre shares about the run. */
async function checkOutputs(value: string, text: string, outlet: Outlet) {
  using computer = fakeComputer((node) => () => {
    for (const line of text.split("\n")) node.options.onLog?.(line);
    return outlet(text, node);
  });
  const stdout = await testWithJson("1", value);
  assertEquals(JSON.parse(stdout).passed, false);
  const outputs = sharedFiles(join(computer.folder, "store"))
    .set("--json", stdout)
    .set("gyre show --json", await showJson(latestRun(computer.folder)));
  for (const [name, output] of outputs) assertLacks(output, value, name);
  return outputs;
}

posixTest(
  "no value of six or more letters and digits appears in a page, a served file or JSON",
  () =>
    fc.assert(
      fc.property(
        LONG_VALUES,
        fc.constantFrom(...Object.entries(SPELLINGS)),
        fc.constantFrom(...Object.entries(OUTLETS)),
        fc.nat(100),
        async (value, [, spell], [, outlet], shift) => {
          await checkOutputs(value, "a".repeat(shift) + spell(value), outlet);
        },
      ),
      { numRuns: byForm(4, 300) },
    ),
);

posixTest(
  "a value is hidden before a row of the timeline wraps inside it",
  async () => {
    const value = "ЖЗ ИЙ ЛП ФЦ";
    const error: Outlet = (text) => ({ type: "error", code: 13, text });
    const outputs = await checkOutputs(value, `${value} a `.repeat(40), error);
    for (const [name, output] of outputs) {
      assertEquals(/[ЖЗИЙЛПФЦ]/.exec(output)?.[0], undefined, name);
    }
  },
);

posixTest("a value of several lines is hidden in the log events", async () => {
  const value = "ЖЗИ\nЙЛП";
  const outputs = await checkOutputs(value, value, () => ({}));
  for (const [name, output] of outputs) {
    if (!/messages\.jsonl|show/.test(name)) continue;
    assertStringIncludes(output, '"text":"[hidden]"');
    assertEquals(/[ЖЗИЙЛП]/.exec(output)?.[0], undefined, name);
  }
});

posixTest("a value is hidden if Python has escaped its quotes", async () => {
  await checkOutputs(`it's "Q7"`, `'it\\'s "Q7"'`, OUTLETS.crash);
});

posixTest("JSON without a run has no value", async () => {
  const text = "can't use made-up-2";
  for (const error of [new UsageError(text), new WorkloadError(text)]) {
    const prepare = () => Promise.reject(error);
    for (const challenges of ["1", "1 2"]) {
      const stdout = await testWithJson(challenges, "made-up-2", { prepare });
      assertStringIncludes(stdout, "can't use [hidden]");
    }
  }
});
