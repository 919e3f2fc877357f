/** `gyre sim --bin`: finds bugs in a program in any language. */
import process from "node:process";
import { StoreError } from "../../../report/store.ts";
import { runCommand } from "../../../util/command_line.ts";
import { WorkerError } from "../../../search/watched_worker.ts";
import { searchOf, SIM_BIN } from "./options.ts";
import { EXIT_CODES, Session } from "./session.ts";
import { Workers } from "../../../search/workers.ts";

/** Signals that end the search, and its nodes. */
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs the command, and returns its exit code.
 *
 * @param program The command as the user types it, for the line that repeats a run.
 */
export function simBin(
  args: readonly string[],
  program: string,
): Promise<number> {
  const isHelp = args.join(" ") === "--bin --help";
  return runCommand(SIM_BIN, isHelp ? ["--help"] : args, async (parsed) => {
    const search = searchOf(parsed, args);
    for (const name of search.ignored) {
      console.error(`gyre sim: --${name} has no effect`);
    }
    const player = new Workers(search.stallSeconds);
    const controller = new AbortController();
    const { signal } = controller;
    const interrupt = () => {
      controller.abort();
      player.end();
    };
    for (const name of SIGNALS) process.once(name, interrupt);
    try {
      const print = (line: string) => console.log(line);
      const context = { player, program, args, signal, print };
      return await new Session(search, context).run();
    } catch (error) {
      const isKnown = error instanceof WorkerError ||
        error instanceof StoreError;
      console.error("gyre sim:", isKnown ? error.message : error);
      return EXIT_CODES.noVerdict;
    } finally {
      player.end();
      for (const name of SIGNALS) process.off(name, interrupt);
    }
  });
}
