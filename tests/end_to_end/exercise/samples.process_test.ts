/** The files of `gyre test --samples`, and the choice of the exercise by a plain `gyre test`. */
import { deepEqual, equal, throws } from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readTestCommand } from "../../../lib/commands/test_options/options.ts";
import { runSamples } from "../../../lib/commands/test/samples/command.ts";
import { readSamples } from "../../../lib/commands/test/samples/files.ts";
import { detectExerciseRole } from "../../../lib/tools/runner/exercise_role.ts";
import { inFolder } from "../../support/commands/folder.ts";
import { test } from "../../support/permissions.ts";
import { SAMPLES } from "../../support/samples.ts";
import { PAGE } from "./page.ts";

test("samples: the exercise's page reads the same as Windows saves it", () =>
  inFolder({}, (folder) => {
    const path = join(folder, "task.txt");
    for (const encoding of ["utf8", "utf16le"] as const) {
      writeFileSync(path, `\ufeff${PAGE.replaceAll("\n", "\r\n")}`, encoding);
      const read = readSamples(path).samples.map((
        { name, input, expected },
      ) => (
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
    "twice/input.txt": "",
    "twice/input.jsonl": "",
    "huge": "x".repeat(5e6),
  }, (folder) => {
    const reading = (name: string) => () => readSamples(join(folder, name));
    throws(reading("prose"), /no samples[^]*Expected Output/);
    throws(reading("."), /no samples, only half, huge, [^]*input-1.jsonl/);
    throws(reading("half"), /input-1.txt has no expected output/);
    throws(reading("twice"), /input.txt belong to the same sample/);
    throws(reading("huge"), /larger than 4 MiB/);
    throws(reading("none"), /does not exist/);
  }));

test("samples: each file of a folder is in a pair, or is named", () =>
  inFolder({
    "input-1.jsonl.txt": "```json\n{“type”: “a”}\n\n```\n",
    "expected-1.txt.txt": 'Copy\n{"type":\n"b"}\n\n',
    "Input 2.txt": "",
    "Expected Output 2.txt": "",
    "Input 10.txt": "",
    "Expected Output 10.txt": "",
    "input_2.1": "",
    "expected_output_2.1.json": "",
    "input-3.jsonl.bak": "",
    "input-4/notes": "",
  }, (folder) => {
    const { samples, skipped } = readSamples(folder);
    deepEqual(samples.map(({ name }) => name), [
      "Input 2.txt",
      "Input 10.txt",
      "input_2.1",
      "input-1.jsonl.txt",
    ]);
    deepEqual(skipped, ["input-3.jsonl.bak", "input-4"]);
    const { input, expected } = samples.find(({ input }) => input.length > 0)!;
    deepEqual([input, expected], [['{"type": "a"}'], ['{"type":"b"}']]);
  }));

test("samples: Ctrl-C keeps the results so far, unless a watch cancels its round", () =>
  inFolder({ "task": "Input\nOutput\n1\nInput\nOutput\n2" }, async (folder) => {
    const interrupt = (round?: object) => {
      const controller = new AbortController();
      const test = { bin: Deno.execPath(), args: ["--version"] };
      const progress = (text: string) => {
        if (text === "Sample 2 of 2") controller.abort();
      };
      return runSamples(
        readSamples(join(folder, "task")),
        { test, round, invocation: {}, grading: {} } as never,
        { signal: controller.signal, progress } as never,
      );
    };
    const { summary } = await interrupt();
    equal(
      summary,
      "No verdict: interrupted after 1 of 2 samples, of which 1 failed.",
    );
    deepEqual((await interrupt({})).lines, []);
  }));

Deno.test("samples: an argument for the program may be the name of a workload", () => {
  const program = { bin: "node", args: [] };
  const words = {
    challenge: undefined,
    parsed: { positionals: [], rest: ["echo"] },
  };
  readTestCommand({ samples: "task" }, words, program);
  throws(() => readTestCommand({}, words, program), /did you mean -w echo/);
});

Deno.test("exercise: only a program's replies decide whether it solves the exercise", async () => {
  const roleOf = (handlers: Record<string, object>, otherwise?: object) =>
    detectExerciseRole(({ type }) => {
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
