/** The result of `gyre test`, `gyre sim` or `gyre leaks` for one program. */
import { basename, join } from "node:path";
import type { NodeError } from "../../diagnosis/analysis/node_error.ts";
import {
  FILE_LIMITS,
  FILES_FOLDER,
  type NodeFiles,
} from "../../process/node_files.ts";
import { plural } from "../../../util/plural.ts";
import { quoted } from "../../../util/shell.ts";
import type { Summary } from "../../diagnosis/analysis/summary.ts";
import type { Statement } from "../../diagnosis/words/note.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { StaleBuild } from "../../languages/runtime.ts";

/** An outcome of a run, or the reason why it had none. "refused" means that an argument proved wrong. */
export type Grade = Summary["verdict"] | "refused" | "interrupted";

export interface CommandResult {
  grade: Grade;
  /** The grade whose colour the verdict gets. The default is `grade`. */
  shade?: Grade;
  /** The result in one line, for a table. */
  summary: string;
  /** The lines before the verdict, such as the statistics of a search. */
  preface?: readonly string[];
  /** The verdict, and its evidence unless a story follows. */
  lines: readonly Statement[];
  /** The run whose story follows those lines, and whether the user wants all of it. */
  diagnosed?: Diagnosed;
  isVerbose?: boolean;
  /** The old build that has run. The verdict then starts with a warning. */
  staleBuild?: StaleBuild | undefined;
  /** The outcome of a search as a whole. */
  search?: SearchOutcome;
  /** The kinds of bugs that a search which passed could not find. */
  blindSpots?: readonly string[] | undefined;
  /** A key that failures share if they have the same cause, or else the same symptom. */
  failureKind?: string | undefined;
  /** The files of the nodes, which are stored with the run. */
  files?: NodeFiles | undefined;
  /** The fields of `--json`, or those of a search's run. They are missing if an error came before the verdict. */
  json?: object;
  /** The directory of the stored run, as the user should see it. */
  directory?: string | undefined;
  /** Its own path, which no later run replaces. */
  path?: string;
  /** The command, or the flags to add, that repeat the run. */
  repeat?: string | undefined;
  /** The commands to suggest for investigating a failed run. */
  nextSteps?: NextSteps | undefined;
  /** In a table: the arguments of `gyre` that show the lines of the user's code, for a shell. */
  forLines?: string;
  /**
   * The crash or uncaught error of a node. A table prints it only once if
   * several rows have the same one.
   */
  nodeError?: NodeError | undefined;
  /** An error of Gyre or of the system, for stderr. */
  error?: string;
}

export interface SearchOutcome {
  verdict: Summary["verdict"];
  passed: boolean;
  seeds: { first: number; passed: number; failed: readonly number[] };
}

/** The result of a task that was interrupted before it had anything to show. */
export const NOT_RUN: CommandResult = {
  grade: "interrupted",
  summary: "no verdict: interrupted",
  lines: [],
};

/**
 * The arguments of the commands that Gyre suggests for investigating a failure.
 */
export interface NextSteps {
  /** The arguments with which `gyre sim` looks for a smaller run, if it can. */
  sim?: readonly string[] | undefined;
  /** The run's own directory, if the commands must not rely on `store/latest`. */
  run?: string;
  /** The filters of `gyre show`. */
  show: readonly string[];
  /** The node to replay, if that can help. */
  replay?: string | undefined;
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
): { sim: string | undefined; show: string; replay: string | undefined } {
  const { sim, show, replay, run: path = directory } = nextSteps;
  const run = basename(path) === "latest" ? [] : [path];
  const command = (...words: string[]) =>
    [gyre, ...words.map(quoted)].join(" ");
  return {
    sim: sim && command("sim", ...sim),
    show: command("show", ...run, ...show),
    replay: replay && command("replay", replay, ...run),
  };
}

/** Returns the next step, or with `isVerbose` all of those commands. */
export function nextStepLines(
  { nextSteps, directory }: Pick<CommandResult, "nextSteps" | "directory">,
  gyre: string | undefined,
  isVerbose = false,
): string[] {
  if (!nextSteps || !directory || !gyre) return [];
  const { sim, show, replay } = nextCommands(nextSteps, directory, gyre);
  return [
    ...sim ? [`Look for a short run: ${sim}`] : [],
    `Messages and logs: ${show}${replay ? `    Debug: ${replay}` : ""}`,
  ].slice(0, isVerbose ? undefined : 1);
}

/** Returns the lines that name the nodes' files, the report and the way to repeat the run, if there is a run. */
export function detailsLines(
  result: Pick<CommandResult, "directory" | "repeat" | "files">,
): string[] {
  const { directory, repeat } = result;
  const parts = [
    ...directory ? [`Details: ${join(directory, "index.html")}`] : [],
    ...repeat ? [`Repeat: ${repeat}`] : [],
  ];
  return parts.length > 0 ? [...filesLines(result), parts.join("    ")] : [];
}

/** Says what has become of the files that the nodes wrote. */
export function filesLines(
  { directory, files }: Pick<CommandResult, "directory" | "files">,
): string[] {
  if (!directory || !files) return [];
  const { kept: { size }, dropped } = files;
  const limits = `${FILE_LIMITS.files} readable files and ${
    FILE_LIMITS.bytes / 1e6
  } MB`;
  return [
    ...size > 0
      ? [
        `Kept ${plural(size, "file")} of the nodes in ${
          join(directory, FILES_FOLDER)
        }`,
      ]
      : [],
    ...dropped > 0
      ? [
        `Deleted ${
          plural(dropped, "file")
        } of the nodes: a run keeps up to ${limits}.`,
      ]
      : [],
  ];
}

/**
 * An error that occurred while a run was being stored. It carries the result,
 * so that the verdict can still be printed.
 */
export class LateError extends Error {
  readonly result: CommandResult;

  constructor(result: CommandResult, cause: unknown) {
    super("the run can't be stored", { cause });
    this.result = result;
  }
}

/**
 * Stores a run, and adds the facts that `save` returns to its result.
 *
 * @throws {LateError}
 */
export async function withStore<Stored>(
  result: CommandResult,
  save: () => Promise<Stored>,
): Promise<CommandResult & Stored> {
  try {
    return { ...result, ...await save() };
  } catch (error) {
    throw new LateError(result, error);
  }
}
