/**
 * Runs the tests that change the working folder or the real PATH. Deno runs test files
 * as threads of one process, so such a change would reach the tests of all other files.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { delimiter } from "node:path";
import { posixTest } from "./languages/fakes.ts";
import { outcome } from "./outcome.ts";
import { variable } from "./permissions.ts";
import { root } from "./root.ts";

const IS_OWN_PROCESS = "GYRE_IS_OWN_PROCESS";
const isOwnProcess = variable(IS_OWN_PROCESS) !== undefined;

/**
 * Registers a test that runs in a process of its own, except on Windows.
 *
 * @param file The `import.meta` of the test's file.
 */
export function testInOwnProcess(
  file: ImportMeta,
  name: string,
  fn: () => void | Promise<void>,
): void {
  posixTest(name, isOwnProcess ? fn : () => startTest(file.url, name));
}

/** Changes the working folder until the result is disposed of. */
export function workingIn(folder: string): Disposable {
  assertOwnProcess();
  const before = Deno.cwd();
  Deno.chdir(folder);
  return { [Symbol.dispose]: () => Deno.chdir(before) };
}

/** Puts a folder first in the real PATH, for calls that ignore `withVariables`. */
export function prependToPath(folder: string): void {
  assertOwnProcess();
  Deno.env.set("PATH", folder + delimiter + Deno.env.get("PATH"));
}

function assertOwnProcess(): void {
  assert(isOwnProcess, "register this test with testInOwnProcess");
}

async function startTest(url: string, name: string): Promise<void> {
  const { code, stdout, stderr } = await outcome(
    [Deno.execPath(), "test", "--no-check", "-A", `--filter=${name}`, url],
    { cwd: root, env: { [IS_OWN_PROCESS]: "1" } },
  );
  assertEquals(code, 0, stdout + stderr);
  // Deno also succeeds if the filter matches no test.
  assertStringIncludes(stdout, "| 1 passed |");
}
