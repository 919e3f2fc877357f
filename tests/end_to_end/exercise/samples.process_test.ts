/** The files of `gyre test --samples`, and the choice of the exercise by a plain `gyre test`. */
import { deepEqual, equal, throws } from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSamples } from "../../../lib/commands/samples/files.ts";
import { exerciseRoleOf } from "../../../lib/tools/runner/exercise_role.ts";
import { inFolder } from "../../commands/folder.ts";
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
