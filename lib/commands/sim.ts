/** `gyre sim`: simulates clusters with faults, seed by seed. */
import { runCommand } from "../util/command_line.ts";
import { moduleUrl } from "../util/installation.ts";
import { quoted } from "../util/shell.ts";
import type { Self } from "./commands.ts";
import { settingsOf, SIM } from "./sim/options.ts";
import { simulate } from "./sim/run.ts";

/** The module of `gyre sim --bin`. */
interface Programs {
  simBin(args: readonly string[], program: string): Promise<number>;
}

/** Runs `gyre sim`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  return sim(args, [...self.typed, "sim"].map(quoted).join(" "));
}

/**
 * Runs the simulator's command, and returns its exit code.
 *
 * @param program The command as the user types it, for the lines that repeat a run.
 */
export async function sim(
  args: readonly string[],
  program: string,
): Promise<number> {
  if (isForProgram(args)) {
    // Not a literal: a project that simulates its own node needs none of these modules.
    const { simBin }: Programs = await import(
      moduleUrl("commands/sim/programs/main")
    );
    return await simBin(args, program);
  }
  return await runCommand(
    SIM,
    args,
    async (parsed) => await simulate(await settingsOf(parsed, program)),
  );
}

/** Whether a command line starts with a challenge, or has a flag of `gyre sim --bin`. */
function isForProgram(args: readonly string[]): boolean {
  return /^\d[a-z]?$/i.test(args[0] ?? "") ||
    args.some((arg) => /^(--bin(=|$)|-w$)/.test(arg));
}
