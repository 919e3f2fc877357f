/**
 * Deno's own commands, without flags, in a fresh copy of the checkout. The tests
 * depend on each other. The check `unit` runs the plain `deno test` of all files.
 */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { COMMANDS } from "../lib/commands/commands.ts";
import { isFull } from "./support/form.ts";
import { npmProgram, OLD_DENO } from "./support/npm_program.ts";
import { hasOfficialRuntime } from "./support/official_runtime.ts";
import { outcome } from "./support/outcome.ts";
import { temporaryFolder } from "./support/permissions.ts";
import { root } from "./support/root.ts";
import { messagesIn, SAMPLES } from "./support/samples.ts";
import { succeed } from "./support/succeed.ts";

const deno = Deno.execPath();
const checkout = fileURLToPath(root);
const copy = join(temporaryFolder(), "gyre");
/** Deno names the binary after the folder. */
const binary = join(copy, "gyre");

const files = await succeed([
  "git",
  "ls-files",
  "-z",
  "--cached",
  "--others",
  "--exclude-standard",
]);
for (const file of files.split("\0")) {
  const source = join(checkout, file);
  if (file !== "" && existsSync(source)) cpSync(source, join(copy, file));
}

async function assertPassesSamples(command: [string, ...string[]], env = {}) {
  for (const { input, expected } of SAMPLES) {
    const { code, stdout, stderr } = await outcome(command, {
      cwd: copy,
      input,
      env,
    });
    assertEquals(code, 0, stderr);
    assertEquals(messagesIn(stdout), expected);
  }
}

Deno.test("deno run main.ts passes the sample cases without JSR, before set-up", () =>
  assertPassesSamples([deno, "run", "main.ts"], {
    JSR_URL: "http://127.0.0.1:1/",
  }));

Deno.test("deno run main.ts passes the sample cases after set-up", async () => {
  await succeed([deno, "task", "setup"], copy);
  await assertPassesSamples([deno, "run", "main.ts"]);
});

Deno.test("deno compile main.ts builds a node that passes the sample cases", async () => {
  // On a closed network, the check `binary` has installed the runtime of the older Deno.
  const [compiler, env] = await hasOfficialRuntime()
    ? [deno, {}]
    : [await npmProgram(OLD_DENO), {
      DENORT_BIN: join(checkout, "dist", OLD_DENO.replace("@", "rt-")),
    }];
  const { code, stderr } = await outcome([compiler, "compile", "main.ts"], {
    cwd: copy,
    env,
  });
  assertEquals(code, 0, stderr);
  await assertPassesSamples([binary]);
});

Deno.test("that binary passes gyre test -w callbacks", async () => {
  const test = ["test", "-w", "callbacks", "--seed", "1", "--bin", binary];
  assertStringIncludes(
    await succeed([deno, "task", "gyre", ...test], copy),
    "Valid: both sample cases match",
  );
});

Deno.test("that binary has the other nodes, too", async () => {
  assertStringIncludes(
    await succeed([binary, "lin-kv"], copy, SAMPLES[0]!.input),
    "init_ok",
  );
});

Deno.test("that binary refuses each command and --journal in one line, which names deno task compile", async () => {
  const lines = [...Object.keys(COMMANDS).map((name) => [name]), [
    "lin-kv",
    "--journal",
    "journal",
  ]];
  for (const args of lines) {
    const { code, stdout, stderr } = await outcome([binary, ...args], {
      cwd: copy,
    });
    assertEquals([code, stdout], [2, ""], stderr);
    assert(/^gyre: .*deno task compile.*\n$/.test(stderr), stderr);
  }
});

Deno.test("deno test FOLDER skips the tests that need permissions, and -A runs them", async () => {
  const totals = async (...args: string[]) =>
    /^ok \|.*/m.exec(await succeed([deno, "test", ...args], copy))![0];
  assertStringIncludes(await totals("tests/rpc"), "| 1 ignored");
  assertEquals((await totals("-A", "tests/rpc")).includes("ignored"), false);
});

Deno.test("deno test names deno task test in one line", async () => {
  const output = await succeed([
    deno,
    "test",
    "tests/card_test.ts",
    "tests/zz_hint_test.ts",
  ], copy);
  assertEquals(output.split("deno task test").length, 2, output);
});

Deno.test("deno test -A passes", { ignore: !isFull }, async () => {
  const env = { GYRE_FORM: "short" };
  const { code, stdout, stderr } = await outcome([deno, "test", "-A"], {
    cwd: copy,
    env,
  });
  assertEquals(code, 0, stdout.slice(stdout.indexOf(" ERRORS ")) + stderr);
});
