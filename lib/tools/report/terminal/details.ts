/** The lines below a verdict: the stored files, and the commands to run next. */
import { basename, join } from "node:path";
import { plural } from "../../../util/plural.ts";
import { quoted } from "../../../util/shell.ts";
import { FILE_LIMITS, FILES_FOLDER } from "../../process/node_files.ts";
import {
  type CommandResult,
  type NextSteps,
  runOf,
  type StoredRun,
} from "./command_result.ts";

/** The shell commands that look into a failed run. */
interface NextCommands {
  /** Searches for a shorter run with the same failure. */
  sim: string | undefined;
  /** Prints the messages and logs. */
  show: string;
  /** Replays a node for a debugger. */
  replay: string | undefined;
}

/**
 * Returns the commands that look into a failed run, for a shell.
 *
 * @param gyre The command that starts Gyre.
 */
export function nextCommands(
  nextSteps: NextSteps,
  directory: string,
  gyre: string,
): NextCommands {
  const { sim, show, replay, run: path = directory } = nextSteps;
  // The commands use the latest run by default.
  const runArgs = basename(path) === "latest" ? [] : [path];
  const command = (...words: string[]) =>
    [gyre, ...words.map(quoted)].join(" ");
  return {
    sim: sim ? command("sim", ...sim) : undefined,
    show: command("show", ...runArgs, ...show),
    replay: replay ? command("replay", replay, ...runArgs) : undefined,
  };
}

/**
 * Returns the line that suggests the next command. With `isVerbose`, it
 * suggests all commands.
 */
export function nextStepLines(
  result: CommandResult,
  gyre: string | undefined,
  isVerbose = false,
): string[] {
  const stored = runOf(result)?.stored;
  if (!stored?.nextSteps || !gyre) return [];
  const { nextSteps, directory } = stored;
  const { sim, show, replay } = nextCommands(nextSteps, directory, gyre);
  const debug = replay ? `    Debug: ${replay}` : "";
  const showLine = `Messages and logs: ${show}${debug}`;
  if (!sim) return [showLine];
  const simLine = `Look for a short run: ${sim}`;
  return isVerbose ? [simLine, showLine] : [simLine];
}

/** Returns the lines that name the nodes' files, the report and the way to repeat the run, if there is a run. */
export function detailsLines(result: CommandResult): string[] {
  const run = runOf(result);
  return run ? placeLines(run.stored, run.repeat) : [];
}

/** Like {@linkcode detailsLines}, but takes a run's directory and command. */
export function placeLines(
  stored: Pick<StoredRun, "directory" | "files"> | undefined,
  repeat: string | undefined,
): string[] {
  const parts: string[] = [];
  if (stored) parts.push(`Details: ${join(stored.directory, "index.html")}`);
  if (repeat) parts.push(`Repeat: ${repeat}`);
  return parts.length > 0 ? [...filesLines(stored), parts.join("    ")] : [];
}

/** Says what has become of the files that the nodes wrote. */
export function filesLines(
  stored: Pick<StoredRun, "directory" | "files"> | undefined,
): string[] {
  if (!stored?.files) return [];
  const { kept, dropped, uncopied } = stored.files;
  const folder = join(stored.directory, FILES_FOLDER);
  const megabytes = FILE_LIMITS.bytes / 1e6;
  const limits = `${FILE_LIMITS.files} readable files and ${megabytes} MB`;
  const files = (count: number) => `${plural(count, "file")} of the nodes`;
  const lines: string[] = [];
  if (kept > 0) lines.push(`Kept ${files(kept)} in ${folder}`);
  if (dropped > 0) {
    lines.push(`Deleted ${files(dropped)}: a run keeps up to ${limits}.`);
  }
  if (uncopied > 0) {
    lines.push(`Deleted ${files(uncopied)} that can't be copied to ${folder}`);
  }
  return lines;
}
