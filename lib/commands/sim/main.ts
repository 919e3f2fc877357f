/** `gyre sim`: searches many short runs for a failure. */
import process from "node:process";
import { eachChallenge } from "../challenges/each_challenge.ts";
import type { Self } from "../commands.ts";
import { typedCommand } from "../suggestions/typed_command.ts";
import { simCommand } from "./command.ts";

/** Runs `gyre sim`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  return sim(args, [...self.typed, "sim"], typedCommand(self.typed, process));
}

/**
 * Runs the command, and returns its exit code.
 *
 * @param typed The command as the user types it, for the lines that repeat a run.
 * @param gyre The command that starts Gyre's other commands, if there is one.
 */
export function sim(
  args: readonly string[],
  typed: readonly string[],
  gyre?: string,
): Promise<number> {
  // `--bin` would otherwise take this for its value.
  const isHelp = args.join(" ") === "--bin --help";
  const command = simCommand(typedCommand(typed, process), gyre);
  return eachChallenge(command, isHelp ? ["--help"] : args);
}
