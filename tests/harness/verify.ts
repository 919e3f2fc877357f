/** `deno task verify`: runs one check of the table, or all of them. */
import { didYouMean } from "../../lib/util/suggest.ts";
import { helpEntry } from "../../lib/util/usage.ts";
import { readTask, usageError } from "../../scripts/options.ts";
import { root } from "../support/root.ts";
import { commandOf } from "./command.ts";
import { runChecks } from "./run_checks.ts";
import { snapshotOf } from "./snapshot.ts";
import { CHECKS, UPDATES } from "./table.ts";

const TASK = { name: "deno task verify" };

function listOf(rows: typeof UPDATES): string {
  return Object.entries(rows).map(([name, { does }]) => helpEntry(name, does))
    .join("\n");
}

const HELP = `${TASK.name}: runs one check, or all of them

Usage: ${TASK.name} NAME [--short] [options]
       ${TASK.name} --short | --all [--portable]

${
  helpEntry(
    "--short",
    "run the short form, with fixed seeds; without NAME, of every check",
  )
}
${
  helpEntry(
    "--all",
    "run every check in its full form, or a sample if that takes very long",
  )
}
${
  helpEntry("--portable", "only the checks that also work on macOS and Windows")
}

Checks:
${listOf(CHECKS)}

These write files of the docs:
${listOf(UPDATES)}

Run '${TASK.name} NAME --help' to see a check's options.`;

/** Runs a check in this terminal. All options except `--short` are the check's. */
async function runOne(name: string, options: string[]): Promise<number> {
  const rows = { ...CHECKS, ...UPDATES };
  if (!Object.hasOwn(rows, name)) {
    usageError(
      TASK,
      `there is no check '${name}'${didYouMean(name, Object.keys(rows))}`,
    );
  }
  const form = options.includes("--short") ? "short" : "full";
  const { file, args, env } = await commandOf(rows[name]!, form);
  args.push(...options.filter((option) => option !== "--short"));
  return (await new Deno.Command(file, { args, env }).spawn().status).code;
}

async function runAll(): Promise<number> {
  const { values } = readTask({
    ...TASK,
    does: "",
    flags: { short: {}, all: {}, portable: {} },
  });
  if (!values.short === !values.all) {
    usageError(
      TASK,
      "give either --short or --all, or begin with a check's name",
    );
  }
  const checks = Object.entries(CHECKS).filter(([, { isPortable }]) =>
    isPortable || !values.portable
  );
  Deno.env.set("GYRE_SNAPSHOT", await snapshotOf(root));
  return await runChecks(checks, values.all ? "all" : "short");
}

const [first = "--help", ...rest] = Deno.args;
if (!first.startsWith("-")) Deno.exit(await runOne(first, rest));
if ([first, ...rest].some((arg) => arg === "--help" || arg === "-h")) {
  console.log(HELP);
} else Deno.exit(await runAll());
