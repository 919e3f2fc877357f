/** `gyre` chooses between its commands and its nodes. */
import { assertEquals, assertStringIncludes } from "@std/assert";
import { COMMANDS } from "../../lib/commands/commands.ts";
import { outcome } from "../support/outcome.ts";
import { root } from "../support/root.ts";
import { test } from "../support/permissions.ts";

const deno = Deno.execPath();
const gyre = (...args: string[]) =>
  outcome([deno, "run", "--quiet", "-A", "main.ts", ...args], { cwd: root });

test("gyre lists its commands, shows the help of one, and suggests a misspelt one", async () => {
  const [all, one, misspelt] = await Promise.all([
    gyre("help"),
    gyre("help", "new"),
    gyre("playgrund"),
  ]);
  for (const name of Object.keys(COMMANDS)) {
    assertStringIncludes(all.stdout, `\n  ${name} `);
  }
  assertStringIncludes(one.stdout, "Usage: gyre new DIR");
  assertStringIncludes(misspelt.stderr, "did you mean playground?");
  assertEquals([all.code, one.code, misspelt.code], [0, 0, 2]);
});

test("a node's modules include no command, not even as a dynamic import", async () => {
  const { stdout } = await outcome([deno, "info", "--json", "main.ts"], {
    cwd: root,
  });
  const { modules }: { modules: { specifier: string }[] } = JSON.parse(stdout);
  const commands = modules.flatMap(({ specifier }) =>
    /\/lib\/commands\/(.*)/.exec(specifier)?.[1] ?? []
  );
  assertEquals(commands.sort(), [
    "commands.ts",
    "deno_host.ts",
    "dispatcher.ts",
    "nodes.ts",
  ]);
});

test("the help of gyre leaks lists only the workloads that it can check", async () => {
  const { stdout } = await gyre("leaks", "--help");
  assertStringIncludes(stdout.replaceAll(/\s+/g, " "), "broadcast, callbacks");
  assertEquals(stdout.includes("unique-ids"), false);
});

test("without permissions, a command says in one line how to run it", async () => {
  const { code, stderr } = await outcome([
    deno,
    "run",
    "--quiet",
    "main.ts",
    "test",
    "--help",
  ], { cwd: root });
  assertEquals(
    [code, stderr],
    [
      2,
      "gyre: the command 'test' needs permissions: use deno run -A, or deno task gyre test\n",
    ],
  );
});
