/** `deno task verify`: runs one check of the table, or all of them. */
import { fileURLToPath } from "node:url";
import { didYouMean } from "../../lib/util/suggest.ts";
import { helpEntry } from "../../lib/util/usage.ts";
import { readTask, usageError } from "../../scripts/options.ts";
import { root } from "../support/root.ts";
import { commandOf } from "./command.ts";
import { runChecks } from "./run_checks.ts";
import { CHECKS, type Checks, ON_REQUEST, STAGES } from "./table.ts";

const TASK = { name: "deno task verify" };

const OPTIONS = {
  "--short":
    "run the short form, with fixed seeds; without NAME, of every check",
  "--all": "run the full form of every check, except for the long checks",
  "--resume":
    "skip the checks that passed in the previous run, unless a file has changed",
  "--portable": "only the checks that also work on macOS and Windows",
};

function section(title: string, checks: Checks): string {
  const entries = Object.entries(checks).map(([name, { does, isSearch }]) =>
    helpEntry(isSearch ? `${name} *` : name, does)
  );
  return [`${title}:`, ...entries].join("\n");
}

const HELP = `${TASK.name}: runs one check, or all of them

Usage: ${TASK.name} NAME [--short] [options]
       ${TASK.name} --short | --all [--resume] [--portable]

${Object.entries(OPTIONS).map((entry) => helpEntry(...entry)).join("\n")}

${STAGES.map(({ title, checks }) => section(title, checks)).join("\n\n")}

${section("Only by name", ON_REQUEST)}

* A long check. Its full form runs only by name, and in the weekly workflow.

Run '${TASK.name} NAME --help' to see a check's options.`;

/** Runs a check in this terminal. All options except `--short` are the check's. */
async function runOne(name: string, options: string[]): Promise<number> {
  const rows = { ...CHECKS, ...ON_REQUEST };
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
    flags: { short: {}, all: {}, resume: {}, portable: {} },
  });
  if (!values.short === !values.all) {
    usageError(
      TASK,
      "give either --short or --all, or begin with a check's name",
    );
  }
  return await runChecks(STAGES, {
    cwd: fileURLToPath(root),
    form: values.all ? "full" : "short",
    resumes: Boolean(values.resume),
    isPortableOnly: Boolean(values.portable),
  });
}

const [first = "--help", ...rest] = Deno.args;
if (!first.startsWith("-")) Deno.exit(await runOne(first, rest));
if ([first, ...rest].some((arg) => arg === "--help" || arg === "-h")) {
  console.log(HELP);
} else Deno.exit(await runAll());
