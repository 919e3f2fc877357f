/** The commands below a verdict: those that look into a failure, and those that check what a pass did not. */
import { basename, relative } from "node:path";
import {
  type CommandName,
  suggestedBy,
} from "../../tools/diagnosis/words/note.ts";
import type {
  Invocation,
  OtherCommands,
} from "../../tools/report/invocation.ts";
import {
  type CommandResult,
  type NextSteps,
  runOf,
  verdictOf,
} from "../../tools/report/terminal/command_result.ts";
import { shellCommand } from "./typed_command.ts";

/** The reason for running each command after a pass. */
const PURPOSES: Readonly<Record<CommandName, string>> = {
  sim: "Look for rare bugs",
  leaks: "Look for leaks",
  test: "Test the replies",
};
const COMMAND_NAMES: readonly CommandName[] = ["sim", "leaks", "test"];

/** Shell commands, by their purposes. */
export type Suggestions = Record<string, string | undefined>;

/** The shell commands that look into a run. Each one is missing if it has nothing to show. */
interface RunCommands {
  /** Searches for a shorter run with the same failure. */
  sim: string | undefined;
  /** Prints the messages and logs. */
  show: string | undefined;
  /** Replays a node for a debugger. */
  replay: string | undefined;
}

/**
 * Returns the lines that suggest the next commands. After a failure, that is only the
 * most useful one, unless `isVerbose` is set.
 *
 * @param gyre The shell command that starts Gyre. Without one, nothing is suggested.
 */
export function nextStepLines(
  result: CommandResult,
  gyre: string | undefined,
  isVerbose = false,
): string[] {
  if (!gyre) return [];
  const stored = runOf(result)?.stored;
  if (!stored?.nextSteps) return linesAfterPass(result, gyre);
  const { nextSteps, directory } = stored;
  const { sim, show, replay } = runCommands(nextSteps, directory, gyre);
  const search = toLines({ "Look for a short run": sim });
  const inRun = toLines({ "Messages and logs": show, "Debug": replay });
  if (inRun.length === 0 || (sim && !isVerbose)) return search;
  return [...search, inRun.join("    ")];
}

/** Returns a line for each command that the notes of a pass refer to. */
export function linesAfterPass(
  result: CommandResult,
  gyre: string | undefined,
): string[] {
  const { ending, lines, otherCommands = {} } = verdictOf(result);
  if (!gyre || ending.grade !== "valid") return [];
  return toLines(suggest(suggestedBy(lines), otherCommands, gyre));
}

/**
 * Returns the commands for the report of a run. A report outlives the link
 * `store/latest`, so they name the run's own directory.
 */
export function suggestForReport(
  nextSteps: NextSteps,
  directory: string,
  { gyre }: Invocation,
): Suggestions {
  const path = relative("", directory);
  const { sim, show, replay } = runCommands(nextSteps, path, gyre);
  return {
    "Look for a short run": sim,
    "List messages and logs": show,
    [`Debug ${nextSteps.replay}`]: replay,
  };
}

/** Returns all commands that can follow a pass. A report has room for them. */
export function suggestAllAfterPass(
  { gyre, otherCommands = {} }: Invocation,
): Suggestions {
  return suggest(COMMAND_NAMES, otherCommands, gyre);
}

function suggest(
  names: readonly CommandName[],
  otherCommands: OtherCommands,
  gyre: string,
): Suggestions {
  const suggestions: Suggestions = {};
  for (const name of names) {
    const args = otherCommands[name];
    if (args) suggestions[PURPOSES[name]] = shellCommand(gyre, [name, ...args]);
  }
  return suggestions;
}

function runCommands(
  nextSteps: NextSteps,
  directory: string,
  gyre: string,
): RunCommands {
  const { sim, show, replay, run: path = directory } = nextSteps;
  // The commands use the latest run by default.
  const run = basename(path) === "latest" ? [] : [path];
  return {
    sim: sim && shellCommand(gyre, ["sim", ...sim]),
    show: show && shellCommand(gyre, ["show", ...run, ...show]),
    replay: replay && shellCommand(gyre, ["replay", replay, ...run]),
  };
}

function toLines(suggestions: Suggestions): string[] {
  return Object.entries(suggestions).flatMap(([purpose, command]) =>
    command ? `${purpose}: ${command}` : []
  );
}
