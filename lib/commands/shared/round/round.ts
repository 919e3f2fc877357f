/**
 * The link between a watch (`gyre test --watch`) and its rounds. A round is the work
 * after one change of the source. Each round is a process of its own, so the watch can
 * end it at any time. The round reports to the watch by appending events to a journal.
 */
import { appendFileSync } from "node:fs";
import {
  type Ending,
  isFailingGrade,
  plainEnding,
} from "../../../tools/diagnosis/analysis/ending.ts";
import { textOf } from "../../../tools/languages/shared/folders.ts";
import { onRunFolder } from "../../../tools/process/run_folder.ts";
import type { CommandResult } from "../../../tools/report/terminal/command_result.ts";
import { problemOf } from "../../../tools/report/terminal/result_text.ts";

/** This variable tells a process to read a {@linkcode Round} from stdin, as a line of JSON. */
export const ROUND_VARIABLE = "GYRE_WATCH_ROUND";

/** The instructions for a round, with the facts from earlier rounds. */
export interface Round {
  /** The arguments of `gyre test`. */
  args: readonly string[];
  /** Whether the watch, rather than the user, has chosen the `--seed` in `args`. */
  isSeedDrawn: boolean;
  /** The file to which the round appends its events. */
  journal: string;
  /** The challenges that failed their latest search or test, and those that passed. */
  failed: readonly string[];
  passed: readonly string[];
  /** The files that have changed since the last complete round. */
  changed: readonly string[];
  /** The notes that earlier rounds have printed. */
  said: readonly string[];
}

/** The end of a round's search or test. */
export interface StepResult {
  kind: "result";
  step: "search" | "test";
  /** A challenge, a workload or "samples". */
  name: string;
  /** The ending is missing if the program could not be started. */
  ending: Ending | undefined;
  /** The description of a failure, such as "n0 crashed". */
  problem?: string | undefined;
}

/** An entry of a round's journal. */
export type RoundEvent =
  /** The round tests this program, so the watch must watch its source. */
  | { kind: "program"; path: string }
  /** The round has created this temporary folder. */
  | { kind: "folder"; path: string }
  /** The round has begun to write a run into this directory. */
  | { kind: "began"; path: string }
  /** This run or table supersedes the earlier one of the same name. A search that passes has no path. */
  | { kind: "stored"; name: string; path: string | undefined }
  /** The round has printed a note, which later rounds must not repeat. */
  | { kind: "said"; text: string }
  | StepResult;

/** Lets the watch remove this thread's temporary folders. A round that is killed can't do that. */
export function recordFolders(round: Round | undefined): void {
  onRunFolder((path) => record(round, { kind: "folder", path }));
}

/** Appends an event to the journal, unless there is no watch. Any thread may call this. */
export function record(round: Round | undefined, event: RoundEvent): void {
  if (round) appendFileSync(round.journal, `${JSON.stringify(event)}\n`);
}

/** Records the result of a search or a test, unless the round was cancelled. */
export function recordResult(
  round: Round | undefined,
  step: StepResult["step"],
  name: string,
  result: CommandResult,
): void {
  if (result.ending.grade === "interrupted") return;
  const ending = endingOfProgram(result);
  const problem = isFinding(ending) ? problemOf(result) : undefined;
  record(round, { kind: "result", step, name, ending, problem });
}

/** Returns the ending that the program has earned. An error of Gyre or of the system is not the program's failure. */
export function endingOfProgram(result: CommandResult): Ending {
  if (result.kind !== "error") return result.ending;
  return result.verdict?.ending ?? plainEnding("unknown");
}

/** Whether a run has failed, or has no verdict but a proven cause. */
export function isFinding({ grade, failure }: Ending): boolean {
  if (grade === "unknown") return failure?.cause !== undefined;
  return isFailingGrade(grade);
}

/** Returns the notes that no earlier round has printed, and records them as printed. The caller must print them. */
export function takeNewNotes(
  round: Round | undefined,
  notes: readonly string[],
): string[] {
  const fresh = notes.filter((text) => !round?.said.includes(text));
  for (const text of fresh) record(round, { kind: "said", text });
  return fresh;
}

/** Reads a journal. It ignores an incomplete last line, which a killed round may leave. */
export function eventsIn(journal: string): RoundEvent[] {
  const lines = textOf(journal).split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}
