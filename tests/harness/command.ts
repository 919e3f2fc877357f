/** Turns a row of the table into a command. */
import { npmProgram } from "../support/npm_program.ts";
import type { Check } from "./check.ts";

export type Form = "short" | "full";

/** Returns Deno's arguments for a form of a check. */
export function argumentsOf(check: Check, form: Form): string[] {
  const { full, short = full, shortTests } = check;
  const words = { short, full }[form].split(" ");
  return form === "short" && shortTests
    ? [...words, `--filter=/${shortTests.join("|")}/`]
    : words;
}

/** Installs the runtimes of a check, and returns its program, arguments and variables. */
export async function commandOf(
  check: Check,
  form: Form,
): Promise<{ file: string; args: string[]; env: Record<string, string> }> {
  return {
    file: check.deno ? await npmProgram(check.deno) : Deno.execPath(),
    args: argumentsOf(check, form),
    env: {
      GYRE_FORM: form === "short" ? "short" : "full",
      ...check.node && { GYRE_NODE: await npmProgram(check.node) },
      ...check.env,
    },
  };
}
