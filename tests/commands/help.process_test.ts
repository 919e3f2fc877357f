/** The help of `gyre`, of each command, and of each workload. */
import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { match } from "node:assert/strict";
import { CHALLENGE } from "../../lib/commands/challenges/arguments.ts";
import { SUBCOMMANDS } from "../../lib/commands/nodes.ts";
import { readCommandLine } from "../../lib/core/stdio/program.ts";
import { CHALLENGES } from "../../lib/testing/maelstrom/challenges.ts";
import { parseFlags } from "../../lib/util/command_line.ts";
import { COMMAND_LINES, nodeLine } from "../support/command_lines.ts";
import { GYRE } from "../support/gyre.ts";
import { outcome } from "../support/outcome.ts";
import { test, variable } from "../support/permissions.ts";
import { runMain } from "../support/run_script.ts";

const readNode = (args: string[]) =>
  readCommandLine(SUBCOMMANDS, args, { name: "gyre", version: "0" });

async function help(name: string, flag: string): Promise<string> {
  if (name in SUBCOMMANDS) {
    return (await readNode([name, flag]) as { text: string }).text;
  }
  const { code, stdout } = name === ""
    ? await outcome([...GYRE, flag])
    : await runMain(
      (await import(`../../lib/commands/${name}/main.ts`)).main,
      flag,
    );
  assertEquals(code, 0);
  return stdout.trimEnd();
}

/** Compares a help with its copy in `help/`, so that each change is a diff to read. */
function assertCurrent(name: string, help: string): void {
  const text = help.replace(/^gyre \d[^:]*:/gm, "gyre VERSION:");
  const file = new URL(`help/${name || "gyre"}.txt`, import.meta.url);
  if (variable("GYRE_UPDATE")) Deno.writeTextFileSync(file, text);
  assertEquals(
    text,
    Deno.readTextFileSync(file),
    "the help has changed. GYRE_UPDATE=1 rewrites its copy",
  );
}

/** Returns the arguments of each example, which must follow the title. */
function examplesIn(text: string): string[][] {
  const [heading, ...lines] = text.split("\n\n")[1]!.split("\n");
  assertEquals(heading, "Examples:");
  return lines.map((line) => line.split(/[<#]/)[0]!.trim().split(" ").slice(1));
}

async function assertAccepted(args: string[]): Promise<void> {
  const line = COMMAND_LINES[args[0] ?? ""];
  if (!line) return assert("setUp" in await readNode(args));
  const parsed = parseFlags(line, args.slice(1));
  assert(parsed !== "help");
  for (const word of parsed.positionals) {
    assert(!CHALLENGE.test(word) || CHALLENGES.has(word), word);
  }
}

for (const name of ["", ...Object.keys({ ...COMMAND_LINES, ...SUBCOMMANDS })]) {
  const line = COMMAND_LINES[name] ?? nodeLine(name || undefined);
  test(`${line.name}: the help starts with valid examples, -h fits a screen, and --help has every option`, async () => {
    const [short, long] = [await help(name, "-h"), await help(name, "--help")];
    assertCurrent(
      name,
      `$ ${line.name} -h\n${short}\n\n$ ${line.name} --help\n${long}\n`,
    );
    const examples = examplesIn(long);
    assertEquals(examplesIn(short), examples);
    assert([2, 3].includes(examples.length));
    for (const args of examples) await assertAccepted(args);

    assert(short.split("\n").length <= 24, short);
    assertEquals(`${short}\n${long}`.match(/.{81,}/g), null);
    assertStringIncludes(short, `'${line.name} --help'`);

    for (const [flag, { help, traits }] of Object.entries(line.flags)) {
      if (name === "sim" && traits?.includes("only-test")) continue;
      const pattern = help ? `^  (-\\w, )?--${flag}\\s` : `--${flag}[,.]`;
      match(long, RegExp(pattern, "m"));
    }
    const ungrouped = /^(Other o|O)ptions:(\n.+)+/m.exec(long)![0];
    assert(ungrouped.match(/^ {2}-/gm)!.length <= 3, ungrouped);
  });
}

test("gyre --help leads with the node and with test", async () => {
  const text = await help("", "--help");
  assertEquals(examplesIn(text).slice(0, 2), [[], ["test"]]);
  assertStringIncludes(text, "Commands:\n  test ");
});
