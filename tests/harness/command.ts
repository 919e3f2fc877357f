/** Turns a command of the table into a program and its arguments. */
import { npmProgram } from "../support/npm_program.ts";
import { type Check, type Command, commandsOf } from "./check.ts";

export type Form = "short" | "full";

/** Returns Deno's arguments for a form of a command. */
export function argumentsOf(command: Command, form: Form): string[] {
  const { full, short = full, shortTests } = command;
  const words = { short, full }[form].split(" ");
  return form === "short" && shortTests
    ? [...words, `--filter=/${shortTests.join("|")}/`]
    : words;
}

/** Returns the check's script without any options, if it has one. */
export function scriptOf(check: Check): Command | undefined {
  for (const { script, env = {} } of commandsOf(check)) {
    if (script !== undefined) return { full: script, env };
  }
}

/** Returns the commands that run if a check is given these options: all, its script, or its tests. */
export function commandsFor(
  check: Check,
  options: readonly string[],
): readonly Command[] {
  if (options.length === 0) return commandsOf(check);
  const script = scriptOf(check);
  return script ? [script] : commandsOf(check).filter(runsTests);
}

export function runsTests({ full }: Command): boolean {
  return full.split(" ").includes("test");
}

/** Installs the runtimes of a command, and returns its program, arguments and variables. */
export async function invocationOf(
  command: Command,
  form: Form,
): Promise<{ file: string; args: string[]; env: Record<string, string> }> {
  return {
    file: command.deno ? await npmProgram(command.deno) : Deno.execPath(),
    args: argumentsOf(command, form),
    env: {
      GYRE_FORM: form === "short" ? "short" : "full",
      ...command.node && { GYRE_NODE: await npmProgram(command.node) },
      ...command.env,
    },
  };
}
