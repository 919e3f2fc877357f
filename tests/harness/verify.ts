/** `deno task verify`: runs one check of the table, or all of them. */
import { fileURLToPath } from "node:url";
import { didYouMean } from "../../lib/util/suggest.ts";
import { readTask, usageError } from "../../scripts/options.ts";
import { root } from "../support/root.ts";
import type { Command } from "./check.ts";
import { commandsFor, type Form, invocationOf, scriptOf } from "./command.ts";
import { runChecks } from "./run_checks.ts";
import { CHECKS, STAGES } from "./table.ts";
import { HELP, helpFor, TASK_NAME } from "./verify_help.ts";

const TASK = { name: TASK_NAME };

const isHelp = (arg: string) => arg === "--help" || arg === "-h";

/** Runs a check in this terminal. All options except `--short` are the check's. */
async function runOne(name: string, args: string[]): Promise<number> {
  const checks = new Map(Object.entries(CHECKS));
  const check = checks.get(name) ?? usageError(
    TASK,
    `there is no check '${name}'${didYouMean(name, [...checks.keys()])}`,
  );
  const form = args.includes("--short") ? "short" : "full";
  const options = args.filter((arg) => arg !== "--short");
  const script = scriptOf(check);
  if (options.some(isHelp)) {
    const code = script ? await execute(script, form, options) : 0;
    const help = helpFor(name, check);
    if (help !== "") console.log(script ? `\n${help}` : help);
    return code;
  }
  const commands = commandsFor(check, options);
  if (commands.length === 0) {
    usageError(TASK, `the check ${name} has no option '${options[0]}'`);
  }
  let exitCode = 0;
  for (const command of commands) {
    const code = await execute(command, form, options);
    exitCode ||= code;
  }
  return exitCode;
}

async function execute(
  command: Command,
  form: Form,
  options: string[],
): Promise<number> {
  const { file, args, env } = await invocationOf(command, form);
  args.push(...options);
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
