/**
 * Deno's own commands and the README's, in an ordinary shell and a fresh copy of
 * the checkout. The tests depend on each other. `deno test`, `deno task test` and
 * `deno task compile` have checks of their own.
 */
import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
} from "@std/assert";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { COMMANDS } from "../../lib/commands/commands.ts";
import { npmProgram, OLD_DENO } from "../support/npm_program.ts";
import { PAGE } from "./exercise/page.ts";
import { hasOfficialRuntime } from "../support/official_runtime.ts";
import {
  NPX_DENO,
  succeedTyped,
  typeCommand,
} from "../support/ordinary_shell.ts";
import { outcome } from "../support/outcome.ts";
import { temporaryFolder } from "../support/permissions.ts";
import { root } from "../support/root.ts";
import { SAMPLES } from "../support/samples.ts";
import { succeed } from "../support/succeed.ts";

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

/** Types the samples on a terminal, where Deno could ask for permissions, and then sends them through pipes. */
async function assertPassesSamples(command: string[], env = {}) {
  for (const script of ['"$@" >replies', 'cat | "$@" | cat >replies']) {
    for (const { input, expected } of SAMPLES) {
      await succeedTyped([
        "bash",
        "-o",
        "pipefail",
        "-c",
        script,
        "bash",
        ...command,
      ], { cwd: copy, input, env });
      const replies = Deno.readTextFileSync(join(copy, "replies"));
      assertEquals(replies, expected);
    }
  }
}

Deno.test("the ordinary shell has a terminal and none of our variables, and notices a question for a permission", async () => {
  const script =
    'test -t 0 -a -t 1 -a -t 2 && echo "$CI$GYRE_FORM$TERM"; exit 3';
  assertEquals(await typeCommand(["sh", "-c", script]), {
    code: 3,
    output: "xterm-256color\n",
  });
  const asks = 'data:text/javascript,try { Deno.env.get("TERM") } catch {}';
  await assertRejects(
    () => typeCommand([deno, "run", asks]),
    Error,
    "asks for a permission",
  );
});

Deno.test("deno run main.ts passes the sample cases without JSR, after set-up", async () => {
  const env = { JSR_URL: "http://127.0.0.1:1/" };
  await succeedTyped([deno, "task", "setup"], { cwd: copy, env });
  await assertPassesSamples([deno, "run", "main.ts"], env);
});

Deno.test("deno run main.ts passes the sample cases after set-up", async () => {
  await succeedTyped([deno, "task", "setup"], { cwd: copy });
  await assertPassesSamples([deno, "run", "main.ts"]);
});

Deno.test("deno compile main.ts builds a node that passes the sample cases", async () => {
  // On a closed network, the check `build` has installed the runtime of the older Deno.
  const [compiler, env] = await hasOfficialRuntime()
    ? [deno, {}]
    : [await npmProgram(OLD_DENO), {
      DENORT_BIN: join(checkout, "dist", OLD_DENO.replace("@", "rt-")),
    }];
  await succeedTyped([compiler, "compile", "main.ts"], {
    cwd: copy,
    env,
  });
  await assertPassesSamples([binary]);
});

Deno.test("that binary passes gyre test -w callbacks", async () => {
  const test = ["test", "-w", "callbacks", "--seed", "1", "--bin", binary];
  assertStringIncludes(
    await succeed([deno, "task", "gyre", ...test], copy),
    "Valid: both sample cases match",
  );
});

Deno.test("that binary passes the samples on the exercise's page", async () => {
  Deno.writeTextFileSync(join(copy, "task.txt"), PAGE);
  const test = ["test", "--samples", "task.txt", "--bin", binary];
  assertStringIncludes(
    await succeed([deno, "task", "gyre", ...test], copy),
    "Valid: 2 samples passed",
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

Deno.test("the README's demo reaps callbacks", async () => {
  const output = await succeedTyped([...NPX_DENO, "task", "demo"], {
    cwd: copy,
  });
  assertStringIncludes(output, "expired callback");
});

Deno.test("the README's commands install Gyre, and test a solution", async () => {
  const bin = temporaryFolder();
  await succeedTyped([...NPX_DENO, "task", "install", "--dir", bin], {
    cwd: copy,
  });
  const cwd = temporaryFolder();
  cpSync(
    new URL("tests/end_to_end/smoke/nodes/node.mjs", root),
    join(cwd, "echo.mjs"),
  );
  const gyre = (line: string) =>
    succeedTyped([join(bin, "gyre"), ...line.split(" ")], { cwd });
  const table = await gyre("test all --bin . --time-limit 1 --seed 1");
  assert(/^1 +echo\.mjs +passed/m.test(table), table);
  assertStringIncludes(await gyre("show --node n0"), "echo_ok");
  assertStringIncludes(await gyre("replay n0"), "echo_ok");
});

Deno.test("deno test FILE skips the tests that need permissions, and -A runs them", async () => {
  const totals = async (...args: string[]) =>
    /^ok \|.*/m.exec(await succeed([deno, "test", ...args], copy))![0];
  const file = "tests/end_to_end/node/memory.process_test.ts";
  assertStringIncludes(await totals(file), "| 1 ignored");
  assertEquals((await totals("-A", file)).includes("ignored"), false);
});
