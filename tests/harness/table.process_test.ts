/** The table of checks. */
import { assert, assertEquals } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import { filesLike } from "../support/files.ts";
import { test } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { type Check, commandsOf } from "./check.ts";
import { argumentsOf, commandsFor, type Form } from "./command.ts";
import { CHECKS } from "./table.ts";

const read = (path: string) => Deno.readTextFileSync(new URL(path, root));

/** Returns the paths in the commands of a form, which may have wildcards. */
function pathsOf(form: Form): string[] {
  return Object.values(CHECKS).flatMap(commandsOf).flatMap((command) =>
    argumentsOf(command, form)
  )
    .flatMap((word) => word.split(/[=,]/))
    .filter((word) => /^tests\/.*\.ts$/.test(word));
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
    ...pathsOf("full").flatMap((path) => matching(path, files)),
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
    /[._](slow|system|test)\.ts$/.test(file) ||
    /^ *(Deno\.)?test\(/m.test(read(file));
  assertEquals(files.filter((file) => hasTests(file) && !loaded.has(file)), []);
});

test("every path in the table exists", () => {
  const files = filesLike(/\.ts$/, "tests/");
  const paths = (["short", "full"] as const).flatMap(pathsOf);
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

test("the weekly workflow runs every long check", () => {
  const [, matrix] = read(".github/workflows/weekly.yml").split(
    /search:\n|steps:\n/,
  );
  assertEquals(
    Array.from(matrix!.matchAll(/^ +- (\S+)/gm), ([, name]) => name).sort(),
    Object.keys(CHECKS).filter((name) => CHECKS[name]!.isLong).sort(),
  );
});

test("a plain .ci/run has no long check, and the tests that it relies on instead exist", () => {
  const files = filesLike(/./, "tests/");
  for (const [name, check] of Object.entries(CHECKS)) {
    for (const { coveredBy } of commandsOf(check)) {
      assert(
        !check.isLong || coveredBy,
        `${name} must name the tests that cover it`,
      );
      for (const path of coveredBy?.match(/tests\/[\w./]+/g) ?? []) {
        assert(files.some((file) => file.startsWith(path)), `${name}: ${path}`);
      }
    }
  }
});

Deno.test("options go to a check's script, or else to each of its commands that run tests", () => {
  const linesOf = (check: Check, ...options: string[]): string[] =>
    commandsFor(check, options).map(({ full }) => full);
  const commands = [{ full: "test a" }, { full: "fmt" }, { full: "task test" }];
  const plain = { does: "", commands };
  assertEquals(linesOf(plain), ["test a", "fmt", "task test"]);
  assertEquals(linesOf(plain, "--filter=x"), ["test a", "task test"]);
  const withScript = {
    does: "",
    commands: [...commands, { full: "run b --all", script: "run b" }],
  };
  assertEquals(linesOf(withScript).at(-1), "run b --all");
  assertEquals(linesOf(withScript, "--list"), ["run b"]);
});
