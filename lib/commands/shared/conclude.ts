/** The way from a finished run of `gyre test` or `gyre sim` to its verdict and its files. */
import { join, relative } from "node:path";
import {
  type Conclusion,
  resultsOf,
  saveLines,
  saveNodeFiles,
  saveRun,
  type StorableRun,
} from "../../tools/report/store/save.ts";
import { lookForLines, type Repeatable } from "./look_for_lines.ts";
import type { Store } from "../../tools/report/store/store.ts";
import {
  type NextSteps,
  type RunResult,
  type SearchFacts,
  type StoredRun,
  withStore,
} from "../../tools/report/terminal/command_result.ts";
import type { RunContext } from "./challenges/command.ts";
import type { Grade } from "../../tools/diagnosis/analysis/ending.ts";
import { diagnose } from "../../tools/diagnosis/diagnose.ts";
import { examine, type Failed } from "../../tools/diagnosis/examine.ts";
import { failureKind } from "../../tools/search/judge.ts";
import { nextStepsOf } from "../../tools/debugging/next_steps.ts";
import { lackOfObserver } from "../../tools/source_lines/observable.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import type { FoundLines } from "../../tools/diagnosis/story/story_of.ts";
import { REPEAT_FILE } from "../../tools/report/store/messages_file.ts";
import { diagnosedResult } from "../../tools/report/terminal/result_text.ts";

/** A run whose verdict a command shows, with the parts in which the commands differ. */
export interface ShownRun extends StorableRun, Repeatable {
  /** Returns its directory, which has the nodes' logs. */
  openStore(): Store;
  /** The arguments of `gyre` that repeat the run and show its lines, for a shell. */
  args: string;
  /** The arguments with which `gyre sim` can look for a smaller run. */
  sim?: readonly string[] | undefined;
  /** The flags to add for the same run, if the terminal shows those instead of the whole command. */
  shortRepeat?: string;
  /** The search that has found the run. It decides the grade. */
  searched?: { facts: SearchFacts; grade: Grade };
}

/**
 * Returns the result, whose story the caller prints as a verdict, a row or JSON.
 * The run is stored before the search for lines, which the user may interrupt.
 *
 * @throws {LateError} The run can't be stored.
 */
export async function conclude(
  run: ShownRun,
  context: RunContext,
): Promise<RunResult> {
  const isInterrupted = context.signal.aborted;
  const first = examine(run);
  const firstResults = resultsOf(run, diagnose(run, undefined, first));
  const verdict = resultOf(run, firstResults, isInterrupted);
  const isPrinted = context.printOpening?.(verdict);
  const result = await withStore(
    verdict,
    () => store(run, firstResults, verdict.ending.grade, context),
  );
  context.stored?.(result);

  const canRepeat = run.options.named ?? run.observe;
  if (!firstResults.diagnosis.needsLines || !canRepeat || isInterrupted) {
    return result;
  }
  if (!isPrinted) return await withCommandForLines(result, run);

  // A run needs lines only if it has symptoms.
  const found = await lookForLines(run, first as Failed, context);
  const results = {
    ...resultsOf(run, diagnose(run, found, first)),
    lines: found.lines,
  };
  const { stored } = result;
  const nextSteps = await storeAgain(run, stored, results, found, context);
  return { ...result, json: results, stored: { ...stored, nextSteps } };
}

function resultOf(
  run: ShownRun,
  results: Conclusion["results"],
  isInterrupted: boolean,
): RunResult {
  const { searched, shortRepeat = run.repeat } = run;
  const result = diagnosedResult(results);
  const ownGrade = isInterrupted ? "interrupted" : result.ending.grade;
  return {
    ...result,
    ending: {
      ...result.ending,
      grade: searched?.grade ?? ownGrade,
      failureKind: results.diagnosis.cause?.kind ?? failureKind(run.result),
    },
    isVerbose: run.invocation.isVerbose ?? false,
    repeat: shortRepeat,
    search: searched?.facts,
  };
}

async function store(
  run: ShownRun,
  results: Conclusion["results"],
  grade: Grade,
  { isRow }: RunContext,
): Promise<StoredRun> {
  const { result, options, logs, sim, search } = run;
  const { directory: path, shown } = run.openStore();
  // An interrupted search has still found its failure.
  const hasFailed = !results.passed && (search || grade !== "interrupted");
  const nextSteps = hasFailed
    ? {
      ...nextStepsOf(result, options, results.diagnosis, logs),
      // The suggested search would replace store/latest.
      ...sim && { sim, run: path },
    }
    : undefined;
  await saveRun(path, run, { results, nextSteps });
  const files = result.files && saveNodeFiles(path, result.files);
  const directory = relative("", isRow ? path : shown());
  return { path, directory, files, nextSteps };
}

/** A row of a table only gets the command that looks for its lines. */
async function withCommandForLines(
  result: RunResult,
  { options: { bin, named }, args }: ShownRun,
): Promise<RunResult> {
  const lack = named && await lackOfObserver(bin, sourceAt(named.bin));
  return lack ? result : { ...result, forLines: args };
}

/** Returns the next steps that fit the files. They point to the repeat if the story is about that. */
async function storeAgain(
  run: ShownRun,
  { path, nextSteps: earlier }: StoredRun,
  results: Conclusion["results"],
  found: FoundLines,
  { signal, note }: RunContext,
): Promise<NextSteps | undefined> {
  if (signal.aborted) return earlier;
  const { other } = found;
  const nextSteps = earlier && other
    ? {
      ...earlier,
      ...nextStepsOf(other.result, run.options, other),
      run: relative("", join(path, REPEAT_FILE)),
    }
    : earlier;
  try {
    await saveLines(path, run, { results, nextSteps }, found);
    return nextSteps;
  } catch (error) {
    note(`The lines can't be stored: ${(error as Error).message}`);
    return earlier;
  }
}
