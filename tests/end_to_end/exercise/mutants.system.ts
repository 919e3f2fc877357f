/**
 * Tests the test of the callback exercise. Four correct solutions in Python pass. Each
 * of their mutants fails `gyre test` or `gyre leaks`, unless `survivors.ts` explains it.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { doesNotMatch, match } from "node:assert/strict";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { byForm, everyNth, seed } from "../../support/form.ts";
import { outcome } from "../../support/outcome.ts";
import { temporaryFolder } from "../../support/permissions.ts";
import { succeed } from "../../support/succeed.ts";
import { GYRE } from "../../support/gyre.ts";
import { SURVIVORS } from "./survivors.ts";

const SOLUTIONS = ["thread.py", "tasks.py", "timers.py", "sweep.py"];
/** The verdicts on some mutants. The short form has these, too. */
const VERDICTS: Readonly<Record<string, RegExp>> = {
  "thread.py:32 self.lock.release() → pass":
    /^n1 is stuck, and the test failed.*node\.py:29/s,
  "thread.py:14 2.0 → 2000.0":
    /> 46 \| .*← Never ran\n[^]*> 50 \| .*← Never ran/,
  "thread.py:58 sys.stderr → sys.stdout":
    /print logs to stderr[^]*> 58 \| .*← Printed the wrong output/,
  "tasks.py:53 _task = loop.create_task(reaper()) → pass":
    /> 22 \| .*← Never ran[^]*its callback stays +node\.py:42\n/,
  "sweep.py:24 del sent_at[msg_id] → pass": /^Leak: .*sent_at/s,
};
const TEST = "test --virtual-time";

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
/** A version manager's shim would start slowly in virtual time. */
const python =
  (await succeed(["python3", "-c", "import sys; print(sys.executable)"]))
    .trim();

async function gyre(command: string, source: string, runSeed = seed) {
  const cwd = temporaryFolder();
  // The first line is the docstring, so the others keep their numbers.
  const script = source.replace(/.*/, `#!${python}`);
  Deno.writeTextFileSync(join(cwd, "node.py"), script, { mode: 0o755 });
  const { code, stdout, stderr } = await outcome([
    ...GYRE,
    ...command.split(" "),
    ...["-w", "callbacks", "--bin", "./node.py", `--seed=${runSeed}`],
  ], { cwd, env: { PYTHONUNBUFFERED: "" } });
  const text = stdout + stderr;
  doesNotMatch(text, /Maelstrom/);
  return { code, text };
}

const mutants: { name: string; source: string }[] = [];
for (const file of SOLUTIONS) {
  const path = pathOf(`solutions/${file}`);
  const found = JSON.parse(await succeed([python, pathOf("mutate.py"), path]));
  for (const { line, change, source } of found) {
    mutants.push({ name: `${file}:${line} ${change}`, source });
  }
  Deno.test(`${file} passes gyre test and gyre leaks`, async () => {
    for (let i = 0; i < byForm(1, 5); i++) {
      for (const command of [TEST, "leaks"]) {
        const { code, text } = await gyre(
          command,
          Deno.readTextFileSync(path),
          seed + i,
        );
        assertEquals(code, 0, text);
        doesNotMatch(text, /Hint|too few/);
      }
    }
  });
}

Deno.test(`all listed names are among the ${mutants.length} mutants`, () => {
  const names = new Set(mutants.map(({ name }) => name));
  const listed = [
    ...Object.keys(VERDICTS),
    ...Object.values(SURVIVORS).flat(),
  ];
  assertEquals(listed.filter((name) => !names.has(name)), []);
});

const chosen = new Set([
  ...everyNth(27, mutants),
  ...mutants.filter(({ name }) => name in VERDICTS),
]);
for (const { name, source } of chosen) {
  const unchecked = Object.keys(SURVIVORS).find((key) =>
    SURVIVORS[key]!.includes(name)
  );
  Deno.test(`${unchecked ? "survives" : "fails"}: ${name}`, async () => {
    let { code, text } = await gyre(
      unchecked ? `${TEST} --verbose` : TEST,
      source,
    );
    if (unchecked) {
      assertEquals(code, 0, text);
      return assertStringIncludes(text.split("Not checked:")[1]!, unchecked);
    }
    // Virtual time has no verdict on an endless loop, and says to use real time.
    if (code === 2) ({ code, text } = await gyre("test", source));
    if (code === 0) ({ code, text } = await gyre("leaks", source));
    // A crash has the exit code 255.
    assert(code === 1 || code === 255, `exit code ${code}: ${text}`);
    if (name in VERDICTS) match(text, VERDICTS[name]!);
  });
}
