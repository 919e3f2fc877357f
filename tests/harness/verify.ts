/** `deno task verify`: runs one check of the table, or all of them. */
import { fileURLToPath } from "node:url";
import { didYouMean } from "../../lib/util/suggest.ts";
import { readTask, usageError } from "../../scripts/options.ts";
import { root } from "../support/root.ts";
import type { Check } from "./check.ts";
import { commandOf } from "./command.ts";
import { runChecks } from "./run_checks.ts";
import { CHECKS, ON_REQUEST, STAGES } from "./table.ts";
import { HELP, helpFor, TASK_NAME } from "./verify_help.ts";

const TASK = { name: TASK_NAME };

const isHelp = (arg: string) => arg === "--help" || arg === "-h";

/** Runs a check in this terminal. All options except `--short` are the check's. */
async function runOne(name: string, options: string[]): Promise<number> {
  const checks = new Map(Object.entries({ ...CHECKS, ...ON_REQUEST }));
  const check = checks.get(name) ?? usageError(
    TASK,
    `there is no check '${name}'${didYouMean(name, [...checks.keys()])}`,
  );
  if (!options.some(isHelp)) return await execute(check, options);
  const code = check.hasOptions ? await execute(check, options) : 0;
  const help = helpFor(name, check);
  if (help !== "") console.log(check.hasOptions ? `\n${help}` : help);
  return code;
}

async function execute(check: Check, options: string[]): Promise<number> {
  const form = options.includes("--short") ? "short" : "full";
  const { file, args, env } = await commandOf(check, form);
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
if ([first, ...rest].some(isHelp)) {
  console.log(HELP);
} else Deno.exit(await runAll());
