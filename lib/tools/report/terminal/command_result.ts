/** The result of `gyre test`, `gyre sim` or `gyre leaks` for one program. */
import {
  type Ending,
  type Grade,
  plainEnding,
} from "../../diagnosis/analysis/ending.ts";
import type { NodeError } from "../../diagnosis/analysis/node_error.ts";
import type { Summary } from "../../diagnosis/analysis/summary.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Statement } from "../../diagnosis/words/note.ts";
import type { FileCounts } from "../../process/node_files.ts";
import type { OtherCommands } from "../invocation.ts";

/** Any result of a command. `kind` tells the variants apart. */
export type CommandResult =
  | PlainResult
  | RunResult
  | SearchResult
  | CheckResult
  | ErrorResult;

/** The fields that all results have. */
interface Verdict {
  ending: Ending;
  /** The result in one line, for a table. */
  summary: string;
  /** The verdict, and its evidence unless a story follows. */
  lines: readonly Statement[];
  /** The arguments of the commands that `lines` may suggest. */
  otherCommands?: OtherCommands | undefined;
}

/** A verdict without details, as for a program that doesn't build. */
export interface PlainResult extends Verdict {
  kind: "plain";
}

/** The fields of a result for which nodes were run. */
interface PlayedVerdict extends Verdict {
  /** The command, or the flags to add, that repeat the run. */
  repeat: string | undefined;
  /**
   * The run's files, once it has been stored. A check of sample cases stores
   * nothing.
   */
  stored: StoredRun | undefined;
  /** The crash or uncaught error of a node. A table prints it only once if several rows have the same one. */
  nodeError: NodeError | undefined;
}

/**
 * A test, or the run that a search shows. The run's cause, timeline and source
 * are printed after `lines`.
 */
export interface RunResult extends PlayedVerdict {
  kind: "run";
  /** The contents of `results.json`. */
  json: Diagnosed;
  /** Whether the user wants the whole story. */
  isVerbose: boolean;
  search: SearchFacts | undefined;
  /** The arguments of `gyre` that show the lines of the user's code. Only the rows of a table have them. */
  forLines: readonly string[] | undefined;
}

/** A search that has no run to show. */
export interface SearchResult extends Verdict {
  kind: "search";
  search: SearchFacts;
}

/** The verdict on samples or on leaks. */
export interface CheckResult extends PlayedVerdict {
  kind: "check";
  /** The fields of `--json`. */
  json: object;
}

/** An error of Gyre or of the system. It says nothing about the program. */
export interface ErrorResult extends Verdict {
  kind: "error";
  /** The message for stderr. */
  error: string;
  /** The result that was ready when its run could not be stored. */
  verdict: RunResult | CheckResult | undefined;
}

/** The facts about a search over many seeds. */
export interface SearchFacts {
  /** The lines before the verdict, such as statistics. */
  preface: readonly string[];
  /** The kinds of bugs that a search which passed could not find. */
  blindSpots: readonly string[];
  /** The field `verdict` of `--json`. */
  verdict: Summary["verdict"];
  /** The field `seeds` of `--json`. */
  seeds: { first: number; passed: number; failed: readonly number[] };
}

/** The place at which a run was stored. */
export interface StoredRun {
  /**
   * The run's directory as the user should see it, which may be the link
   * `store/latest`.
   */
  directory: string;
  /** The directory's own path, which no later run replaces. */
  path: string;
  /** The counts of the files that the nodes have written, if there are any. */
  files: FileCounts | undefined;
  /** The commands to suggest for investigating a failure. */
  nextSteps: NextSteps | undefined;
}

/** The arguments of the commands that Gyre suggests for investigating a failure. */
export interface NextSteps {
  /** The arguments with which `gyre sim` looks for a smaller run, if it can. */
  sim?: readonly string[] | undefined;
  /** The run's own directory, if the commands must not rely on `store/latest`. */
  run?: string;
  /** The filters of `gyre show`, unless the run has nothing to show. */
  show: readonly string[] | undefined;
  /** The node to replay, if that can help. */
  replay?: string | undefined;
}

/** Creates a verdict without details. */
export function plainResult(
  grade: Grade,
  summary: string,
  lines: readonly Statement[] = [],
): PlainResult {
  return { kind: "plain", ending: plainEnding(grade), summary, lines };
}

/** Creates the result for an error of Gyre or of the system. */
export function errorResult(
  grade: Grade,
  summary: string,
  error: string,
): ErrorResult {
  return {
    ...plainResult(grade, summary),
    kind: "error",
    error,
    verdict: undefined,
  };
}

/** The result of a task that was interrupted before it had anything to show. */
export const NOT_RUN: PlainResult = plainResult(
  "interrupted",
  "no verdict: interrupted",
);

/** Returns the result to show: the given one, or the verdict that came before its error. */
export function verdictOf(result: CommandResult): CommandResult {
  if (result.kind !== "error") return result;
  return result.verdict ?? result;
}

/** Returns the part of a result that describes a run, if it has one. */
export function runOf(
  result: CommandResult,
): RunResult | CheckResult | undefined {
  const shown = verdictOf(result);
  return shown.kind === "run" || shown.kind === "check" ? shown : undefined;
}

/** Returns the facts of a result's search, if it has one. */
export function searchOf(result: CommandResult): SearchFacts | undefined {
  const shown = verdictOf(result);
  return "search" in shown ? shown.search : undefined;
}

/**
 * An error that occurred while a run was being stored. It carries the result,
 * so that the verdict can still be printed.
 */
export class LateError extends Error {
  readonly result: RunResult | CheckResult;

  constructor(result: RunResult | CheckResult, cause: unknown) {
    super("the run can't be stored", { cause });
    this.result = result;
  }
}

/**
 * Stores a run, and returns its result with the field `stored`.
 *
 * @throws {LateError}
 */
export async function withStore<Result extends RunResult | CheckResult>(
  result: Result,
  save: () => Promise<StoredRun>,
): Promise<Result & { stored: StoredRun }> {
  try {
    return { ...result, stored: await save() };
  } catch (error) {
    throw new LateError(result, error);
  }
}
