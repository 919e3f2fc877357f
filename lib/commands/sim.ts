/** `gyre sim`: simulates clusters with faults, seed by seed. */
import { runCommand } from "../util/command_line.ts";
import { quoted } from "../util/shell.ts";
import type { Self } from "./commands.ts";
import { settingsOf, SIM } from "./sim/options.ts";
import { simulate } from "./sim/run.ts";

/** Runs `gyre sim`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  return sim(args, [...self.typed, "sim"].map(quoted).join(" "));
}

/**
 * Runs the simulator's command, and returns its exit code.
 *
 * @param program The command as the user types it, for the lines that repeat a run.
 */
export function sim(args: readonly string[], program: string): Promise<number> {
  return runCommand(
    SIM,
    args,
    async (parsed) => await simulate(await settingsOf(parsed, program)),
  );
}
