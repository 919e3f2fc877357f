/** The script `test` of a project for Node.js. It needs no build of Gyre. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { cpSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { npmProgram } from "../support/npm_program.ts";
import { type Outcome, outcome } from "../support/outcome.ts";
import { Project } from "../support/project.ts";
import { root } from "../support/root.ts";

const npm = Deno.build.os === "windows" ? "npm.cmd" : "npm";

const TESTS = [
  "counter.test.js",
  "log_test.mjs",
  "test-ids.js",
  "test/anything.js",
  "my nodes/dist/[id].test.js",
];
const OTHER_FILES = [
  "latest.js",
  "test/data.json",
  "gyre/templates/node/node.test.js",
  "node_modules/a/test.js",
  "tools/node_modules/a/test.js",
  "dist/counter.test.js",
  "store/latest/a.test.js",
  ".cache/a.test.js",
];

/** Runs `npm test` in a project that has these files, and none of the template's tests. */
async function npmTest(
  node: string,
  files: Record<string, string>,
  ...args: string[]
): Promise<Outcome> {
  await using project = new Project();
  const cwd = join(project.dir, "my node");
  for (const name of ["package.json", "run-tests.js"]) {
    cpSync(new URL(`templates/node/${name}`, root), join(cwd, name));
  }
  for (const [path, text] of Object.entries(files)) {
    Deno.mkdirSync(dirname(join(cwd, path)), { recursive: true });
    Deno.writeTextFileSync(join(cwd, path), text);
  }
  const env = { PATH: dirname(node) + delimiter + Deno.env.get("PATH") };
  return await outcome([npm, "test", "--", ...args], { cwd, env });
}

function withText(paths: string[], text: string): Record<string, string> {
  return Object.fromEntries(paths.map((path) => [path, text]));
}

Deno.test("npm test runs the user's tests and no others", async () => {
  const node = await npmProgram("node@26");
  const others = withText(OTHER_FILES, "throw new Error();");
  const tests = withText(TESTS, "");
  const failing = { "new.test.js": "throw new Error();" };
  const [passed, failed, empty] = await Promise.all([
    npmTest(node, { ...others, ...tests }, "--test-reporter=junit"),
    npmTest(node, { ...failing, "node.test.js": "" }),
    npmTest(node, others),
  ]);
  assertStringIncludes(passed.stdout, `<!-- pass ${TESTS.length} -->`);
  assertStringIncludes(failed.stdout, "fail 1");
  assertStringIncludes(empty.stderr, "No tests found");
  assertEquals([passed.code, failed.code, empty.code], [0, 1, 1]);
});
