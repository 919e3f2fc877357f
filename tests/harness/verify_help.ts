/** The help of `deno task verify`, and that of each check. */
import { formatHelpEntry } from "../../lib/util/help.ts";
import { wrap } from "../../lib/util/wrap.ts";
import { type Check, type Checks, commandsOf } from "./check.ts";
import { runsTests, scriptOf } from "./command.ts";
import { STAGES } from "./table.ts";

export const TASK_NAME = "deno task verify";
const COLUMNS = 80;

const OPTIONS = {
  "--short":
    "run the short form, with fixed seeds; without NAME, of all checks that have no * below",
  "--all":
    "run every check: the long ones in their short form, and the others in full",
  "--resume":
    "skip the checks that passed in the previous run, unless a file has changed",
  "--portable": "only the checks that also work on macOS and Windows",
};

function section(title: string, checks: Checks): string {
  const entries = Object.entries(checks).map(([name, check]) =>
    formatHelpEntry(check.isLong ? `${name} *` : name, check.does)
  );
  return [`${title}:`, ...entries].join("\n");
}

export const HELP = `${TASK_NAME}: runs one check, or all of them

Usage: ${TASK_NAME} NAME [--short] [options]
       ${TASK_NAME} --short | --all [--resume] [--portable]

${Object.entries(OPTIONS).map((entry) => formatHelpEntry(...entry)).join("\n")}

${STAGES.map(({ title, checks }) => section(title, checks)).join("\n\n")}

* A long check: --short alone leaves it out, and --all runs its short form. Its
  full form runs by name, and in the weekly workflow.

Run '${TASK_NAME} NAME --help' to read more about a check.`;

/** Describes a check. A script prints its first line and its options itself. */
export function helpFor(name: string, check: Check): string {
  const paragraphs: string[] = [];
  const commands = commandsOf(check);
  const hasScript = scriptOf(check) !== undefined;
  if (!hasScript) paragraphs.push(`${TASK_NAME} ${name}: ${check.does}`);
  if (check.details) paragraphs.push(check.details);
  const substitutes = commands.flatMap(({ coveredBy }) => coveredBy ?? []);
  if (substitutes.length > 0) {
    const part = substitutes.length < commands.length ? "a part of it" : "it";
    paragraphs.push(
      `A plain .ci/run leaves ${part} out, and relies on ${
        substitutes.join("; ")
      }.`,
    );
  }
  if (!hasScript && commands.some(runsTests)) {
    paragraphs.push(
      "--short runs the short form. Other options go to deno test, such as --filter TEXT.",
    );
  }
  return paragraphs.map((text) => wrap(text, COLUMNS).join("\n")).join("\n\n");
}
