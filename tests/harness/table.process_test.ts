/** The table of checks, and the run of all its rows. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import { filesLike } from "../support/files.ts";
import { test } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { runMain } from "../support/run_script.ts";
import { argumentsOf, type Form } from "./command.ts";
import { runChecks } from "./run_checks.ts";
import { type Check, CHECKS } from "./table.ts";

const read = (path: string) => Deno.readTextFileSync(new URL(path, root));

/** Returns the paths in the commands of a form, which may have wildcards. */
function pathsOf(form: Form): string[] {
  return Object.values(CHECKS).flatMap((check) => argumentsOf(check, form))
    .filter((word) => word.startsWith("tests/"));
}

function matching(path: string, files: string[]): string[] {
  const pattern = path.replaceAll(".", "\\.").replace(
    /\*\*\/|\*/g,
    (stars) => stars === "*" ? "[^/]*" : "(.*/)?",
  );
  return files.filter((file) => RegExp(`^${pattern}$`).test(file));
}

test("every test file belongs to a check", () => {
  const files = filesLike(/\.ts$/, "tests/");
  const loaded = new Set([
    ...pathsOf("all").flatMap((path) => matching(path, files)),
    // `deno task test` runs these.
    ...files.filter((file) =>
      /_test\.ts$|^tests\/harness\/groups\//.test(file)
    ),
  ]);
  for (const file of loaded) {
    for (
      const [, path] of read(file).matchAll(
        /^(?:import|}) .*?"(\.[^"]*\.ts)";$/gm,
      )
    ) {
      const imported = new URL(path!, new URL(file, root)).href.slice(
        root.href.length,
      );
      if (files.includes(imported)) loaded.add(imported);
    }
  }
  const hasTests = (file: string) =>
    /[._](system|test)\.ts$/.test(file) ||
    /^ *(Deno\.)?test\(/m.test(read(file));
  assertEquals(files.filter((file) => hasTests(file) && !loaded.has(file)), []);
});

test("every path in the table exists", () => {
  const files = filesLike(/\.ts$/, "tests/");
  const paths = (["short", "all", "full"] as const).flatMap(pathsOf);
  assertEquals(paths.filter((path) => matching(path, files).length === 0), []);
});

test("a file whose tests need permissions has the name *.process_test.ts", () => {
  const needsPermissions = (file: string) =>
    /^import [^;]*\btest\b[^;]*permissions\.ts"/m.test(read(file));
  assertEquals(
    filesLike(/(?<!\.process)_test\.ts$/, "tests/").filter(needsPermissions),
    [],
  );
});

test("a plain deno test has no test that it would ignore", () => {
  const files = filesLike(/_test\.ts$/, "tests/").filter((file) =>
    config.test.include.some((path) => file.startsWith(path))
  );
  assert(files.includes("tests/core/rpc/reaper_test.ts"));
  const mayIgnore = /permissions\.ts"|test\.ignore|(?<!const )\bignore:/;
  assertEquals(files.filter((file) => mayIgnore.test(read(file))), []);
});

/** Returns a check that prints a line, and exits with a code. */
function fake(stage: Check["stage"], line: string, code = 0): Check {
  const script = `console.log(atob("${btoa(line)}"));Deno.exit(${code})`;
  return { does: "", stage, full: `eval --no-config ${script}` };
}

async function run(checks: Record<string, Check>) {
  const { code, stdout } = await runMain(() =>
    runChecks(Object.entries(checks), "short")
  );
  return { code, stdout, last: stdout.trimEnd().split("\n").at(-1) };
}

test("a run of all checks counts tests, goes on after a failure, and repeats it at the end", async () => {
  const { code, stdout, last } = await run({
    lint: fake("static", "fine"),
    wrong: fake(
      "tests",
      " ERRORS \nthe reason\nFAILED | 5 passed | 2 failed (1s)",
      1,
    ),
    right: fake("systems", "ok | 20 passed (3 steps) | 0 failed (2s)"),
    crashed: fake("systems", "ok | 1 passed | 0 failed (2s)", 3),
    empty: fake("quiet", "ok | 0 passed | 0 failed | 9 filtered out (2s)"),
    absent: { ...fake("quiet", "", 1), needsVariable: "GYRE_NO_SUCH_VARIABLE" },
  });
  assertEquals([code, last], [1, "27 passed, 4 failed"]);
  assertStringIncludes(stdout, "== failures\n-- wrong\n ERRORS \nthe reason\n");
  assertStringIncludes(stdout, "== absent: not checked");
});

test("a check gets no permission that its command doesn't name", async () => {
  const { stdout } = await run({
    unit: {
      does: "",
      stage: "builds",
      full: "test --no-check tests/end_to_end/node/memory.process_test.ts",
    },
  });
  assertStringIncludes(stdout, "(needs permissions)");
});

test("a run of all checks stops after the first stage if that fails", async () => {
  const later = fake("tests", "it ran");
  const passed = await run({ lint: fake("static", ""), later });
  assertEquals([passed.code, passed.last], [0, "2 passed, 0 failed"]);
  const { code, stdout, last } = await run({
    lint: fake("static", "", 1),
    types: fake("static", ""),
    later,
  });
  assertEquals([code, last], [1, "1 passed, 1 failed"]);
  assert(!stdout.includes("it ran"));
});
