/** `deno task verify faults` in a small project. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { cpSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { everyNth, isFull } from "../../support/form.ts";
import { gitIn } from "../../support/git.ts";
import { outcome } from "../../support/outcome.ts";
import { temporaryFolder, test } from "../../support/permissions.ts";
import { root } from "../../support/root.ts";

const MAIN = fileURLToPath(new URL("main.ts", import.meta.url));

const FILES = {
  ".gitignore": "dist",
  "deno.json": "{}",
  "lib/names.ts": 'export const NAME = "constant";\n',
  "lib/words.ts": `import { NAME } from "./names.ts";
export const name = () => NAME;
export const tested = () => "tested";
export const called = () => "called";
export const unused = () => "unused";
export const inChild = () => "in a child";
export const byBrokenTest = () => "by a broken test";
`,
  "lib/print.ts":
    'import { inChild } from "./words.ts";\nconsole.log(inChild());\n',
  "tests/words_test.ts": `import { equal } from "node:assert/strict";
import * as words from "../lib/words.ts";
const startDeno = () => new Deno.Command(Deno.execPath(), { args: ["eval", "1"] }).output();
Deno.test("slow", async () => {
  await startDeno();
  equal(words.tested(), "tested");
});
Deno.test("fast", () => equal(words.tested(), "tested"));
Deno.test({ name: "calls", fn: () => void words.called() });
Deno.test("name", () => equal(words.name(), "constant"));
let isSpoilt = false;
Deno.test("spoils the next", () => void (isSpoilt = words.byBrokenTest() !== undefined));
Deno.test("broken", async () => {
  words.byBrokenTest();
  await startDeno();
  equal(isSpoilt, false);
});
Deno.test("child without permissions", async () => {
  const args = ["run", "lib/print.ts"];
  const { stdout } = await new Deno.Command(Deno.execPath(), { args }).output();
  equal(new TextDecoder().decode(stdout), "in a child\\n");
});
`,
};

async function newProject() {
  const cwd = temporaryFolder();
  function write(path: string, text: string) {
    mkdirSync(dirname(join(cwd, path)), { recursive: true });
    Deno.writeTextFileSync(join(cwd, path), text);
  }
  for (const [path, text] of Object.entries(FILES)) write(path, text);
  for (const path of ["harness/faults/run_tests", "support/forget_probes"]) {
    cpSync(new URL(`tests/${path}.ts`, root), join(cwd, `tests/${path}.ts`));
  }
  const git = gitIn(cwd);
  await git("init", "--initial-branch=main");
  await git("add", ".");
  await git("commit", "-m", "first");
  const faults = (...args: string[]) =>
    outcome([Deno.execPath(), "run", "-A", MAIN, ...args], { cwd });
  return { cwd, write, git, faults };
}

/** Returns the verdicts in an output, each with the name of the test that has failed. */
function verdictsIn(stdout: string): string[] {
  const pattern = /^\d+\/\d+ ([a-z ]+): (\S+) .*(?:\n {4}in \S+ (.*))?/gm;
  return Array.from(
    stdout.matchAll(pattern),
    ([, kind, place, test]) => `${place} ${kind}${test ? ` by ${test}` : ""}`,
  ).sort();
}

test("faults: each gets the tests that reach it, the fastest first, and a run can resume", async () => {
  const { cwd, write, git, faults } = await newProject();
  const args = ["./lib/", "--only", '" → ""', "--jobs", "1"];
  const { code, stdout, stderr } = await faults(...args);
  assertEquals(verdictsIn(stdout), [
    "lib/names.ts:1 caught by name",
    "lib/words.ts:3 caught by fast",
    "lib/words.ts:4 survived",
    "lib/words.ts:5 not reached",
    "lib/words.ts:6 caught by child without permissions",
    "lib/words.ts:7 undecided by broken",
  ], stdout + stderr);
  assertStringIncludes(stdout, "lib/words.ts:4 (1 test)\n");
  assertStringIncludes(stdout, "the fault, too: tests/words_test.ts: broken\n");
  const share =
    "lib: 3 of 5 faults caught (60 %); 1 survived, 1 not reached; 1 undecided\n";
  assert(stdout.endsWith(share), stdout);
  assertEquals(code, 2);
  assertEquals(await git("status", "--short"), "");

  if (!isFull) return; // one run of the tool is enough for each change

  // This is what an interruption before the last fault would leave.
  const path = "dist/faults-verdicts.json";
  const stored = JSON.parse(Deno.readTextFileSync(join(cwd, path)));
  write(path, JSON.stringify({ ...stored, done: stored.done.slice(0, -1) }));
  const resumed = await faults(...args, "--resume");
  assertEquals(verdictsIn(resumed.stdout), [
    "lib/words.ts:7 undecided by broken",
  ]);
  assert(resumed.stdout.endsWith(share), resumed.stdout);
});

// Only contributors use this tool, so the test above is enough for each change.
test(
  "faults: --since takes changed lines and new files, and a stuck test is ended",
  { ignore: !isFull },
  async () => {
    const { write, git, faults } = await newProject();
    // Later commits on main are no part of the change.
    write("lib/names.ts", 'export const NAME = "later";\n');
    await git("commit", "-am", "second");
    await git("switch", "-c", "change", "HEAD~");
    const words = FILES["lib/words.ts"];
    write(
      "lib/words.ts",
      words.replace('"tested"', '{ if (isBusy()) hang(); return "tested"; }') +
        'import { hang, isBusy } from "./is busy.ts";\nexport const added = () => "added";\n',
    );
    write(
      "lib/is busy.ts",
      `export function isBusy() { return false; }
export const hang = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
`,
    );
    const { code, stdout } = await faults(
      "--since",
      "main",
      "--only",
      "false → true",
    );
    assertStringIncludes(stdout, "1/1 timed out: lib/is busy.ts:1 ");
    assertEquals(code, 0);
    const changed = await faults("--since", "main", "--only", '" → ""');
    assertEquals(verdictsIn(changed.stdout), [
      "lib/words.ts:3 caught by fast",
      "lib/words.ts:9 not reached",
    ]);
    assertEquals(changed.code, 1);
  },
);

test("faults: a wrong path or commit, and tests that can't load, give no share", async () => {
  const { write, faults } = await newProject();
  write("tests/a_test.ts", 'throw new Error("no such fixture");');
  const cases = [
    [
      ["tests"],
      "'tests' is no TypeScript file or folder in lib/ or playground/",
    ],
    [["--since", "nope"], "there is no commit 'nope'"],
    [["--since", "main", "--only", "typo"], "no fault matches"],
    [["lib", "--sample", "1"], "no such fixture"],
  ] as const;
  for (const [args, message] of everyNth(4, cases)) {
    const { code, stderr } = await faults(...args);
    assertStringIncludes(stderr, message);
    assertEquals(code, 2);
  }
});
