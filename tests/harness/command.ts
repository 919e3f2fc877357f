/** Turns a row of the table into a command. */
import { npmProgram } from "../support/npm_program.ts";
import type { Check } from "./table.ts";

/** `all` is the form of `--all`: the full one, or the check's sample. */
export type Form = "short" | "all" | "full";

type Row = Omit<Check, "stage">;

/** Returns Deno's arguments for a form of a check. */
export function argumentsOf(check: Row, form: Form): string[] {
  const { full, short = full, sample = full, shortTests } = check;
  const words = { short, all: sample, full }[form].split(" ");
  return form === "short" && shortTests
    ? [...words, `--filter=/${shortTests.join("|")}/`]
    : words;
}

/** Installs the runtimes of a check, and returns its program, arguments and variables. */
export async function commandOf(
  check: Row,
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
