/**
 * Takes a finished run of `gyre test` or `gyre sim` to its verdict and its stored
 * files. If the run has failed, Gyre repeats it under observation, to find the source
 * lines that sent the messages of the failure. "Lines" always means source lines here.
 */
import { join, relative } from "node:path";
import { nextStepsOf } from "../../tools/debugging/next_steps.ts";
import type { Grade } from "../../tools/diagnosis/analysis/ending.ts";
import { diagnose } from "../../tools/diagnosis/diagnose.ts";
import {
  type Examination,
  examine,
  type Failed,
} from "../../tools/diagnosis/examine.ts";
import type { FoundLines } from "../../tools/diagnosis/story/create_story.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { REPEAT_FILE } from "../../tools/report/store/messages_file.ts";
import {
  type Conclusion,
  resultsOf,
  saveLines,
  saveNodeFiles,
  saveRun,
  type StorableRun,
} from "../../tools/report/store/save.ts";
import type { Store } from "../../tools/report/store/store.ts";
import {
  type NextSteps,
  type RunResult,
  type SearchFacts,
  type StoredRun,
  withStore,
} from "../../tools/report/terminal/command_result.ts";
import { diagnosedResult } from "../../tools/report/terminal/result_text.ts";
import { failureKind } from "../../tools/search/judge.ts";
import { lackOfObserver } from "../../tools/source_lines/observable.ts";
import { errorMessage } from "../../util/describe_error.ts";
import type { RunContext } from "./challenges/command.ts";
import { lookForLines, type Repeatable } from "./look_for_lines.ts";

/** A run whose verdict a command shows, with the parts in which the commands differ. */
export interface ShownRun extends StorableRun, Repeatable {
  /** Returns the run's directory, which has the nodes' logs. */
  openStore(): Store;
  /** The arguments of `gyre` that repeat the run and show its lines, for a shell. */
  args: string;
  /** The arguments with which `gyre sim` can look for a smaller run. */
  sim?: readonly string[] | undefined;
  /** A short way to repeat the run, such as "add --seed 1". The terminal shows it instead of the whole command. */
  shortRepeat?: string;
  /** The search that has found the run. It decides the grade. */
  searched?: { facts: SearchFacts; grade: Grade };
}

/**
 * Diagnoses and stores a run, and returns the result, which the caller prints as a
 * verdict, a row or JSON. The run is stored before the search for lines, because the
 * user may interrupt that search.
 *
 * @throws {LateError} The run can't be stored.
 */
export async function conclude(
  run: ShownRun,
  context: RunContext,
): Promise<RunResult> {
  const isInterrupted = context.signal.aborted;
  const examined = examine(run);
  const firstResults = resultsOf(run, diagnose(run, undefined, examined));
  const verdict = createResult(run, firstResults, isInterrupted);
  const tellsStory = context.tellsStory?.(verdict) ?? false;
  if (tellsStory) context.printOpening?.(verdict);
  const result = await withStore(
    verdict,
    () => store(run, firstResults, verdict.ending.grade, context),
  );
  context.stored?.(result);

  // A repeat needs the user's program, or a module that the simulator can observe.
  const canRepeat = run.options.named !== undefined ||
    run.observe !== undefined;
  const { needsLines } = firstResults.diagnosis;
  if (!needsLines || !hasSymptoms(examined) || !canRepeat || isInterrupted) {
    return result;
  }
  if (!tellsStory) return await withCommandForLines(result, run);

  const found = await lookForLines(run, examined, context);
  const results = {
    ...resultsOf(run, diagnose(run, found, examined)),
    lines: found.lines,
  };
  const { stored } = result;
  const nextSteps = await storeAgain(run, stored, results, found, context);
  return { ...result, json: results, stored: { ...stored, nextSteps } };
}

function hasSymptoms(examined: Examination): examined is Failed {
  return examined.symptoms !== undefined;
}

function createResult(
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

/** Writes the run's files, and returns their place. */
async function store(
  run: ShownRun,
  results: Conclusion["results"],
  grade: Grade,
  { isRow }: RunContext,
): Promise<StoredRun> {
  const { result, search } = run;
  const { directory: path, shown } = run.openStore();
  // An interrupted search has still found its failure.
  const isCutShort = grade === "interrupted" && !search;
  const hasFailed = !results.passed && !isCutShort;
  const nextSteps = hasFailed ? suggestSteps(run, results, path) : undefined;
  await saveRun(path, run, { results, nextSteps });
  const files = result.files && saveNodeFiles(path, result.files);
  const directory = relative("", isRow ? path : shown());
  return { path, directory, files, nextSteps };
}

/**
 * Suggests the commands with which the user can look into a run.
 *
 * @param path The run's own directory.
 */
function suggestSteps(
  { result, options, logs, sim }: ShownRun,
  { diagnosis }: Conclusion["results"],
  path: string,
): NextSteps {
  const steps = nextStepsOf(result, options, diagnosis, logs);
  // The suggested search would replace store/latest, so the other steps name the run.
  return sim ? { ...steps, sim, run: path } : steps;
}

/**
 * Adds the command that looks for lines, unless Gyre can't observe the program.
 * A row of a table has no room for the lines themselves.
 */
async function withCommandForLines(
  result: RunResult,
  { options: { bin, named }, args }: ShownRun,
): Promise<RunResult> {
  if (named) {
    const lack = await lackOfObserver(bin, sourceAt(named.bin));
    if (lack) return result;
  }
  return { ...result, forLines: args };
}

/**
 * Adds the found lines to a stored run, and returns the commands to suggest next. If
 * the repeat went differently from the run, the story describes the repeat, so the
 * commands must refer to the repeat too.
 */
async function storeAgain(
  run: ShownRun,
  { path, nextSteps: earlier }: StoredRun,
  results: Conclusion["results"],
  found: FoundLines,
  { signal, note }: RunContext,
): Promise<NextSteps | undefined> {
  if (signal.aborted) return earlier;
  const { other: repeat } = found;
  let nextSteps = earlier;
  if (earlier && repeat) {
    nextSteps = {
      ...earlier,
      ...nextStepsOf(repeat.result, run.options, repeat),
      run: relative("", join(path, REPEAT_FILE)),
    };
  }
  try {
    await saveLines(path, run, { results, nextSteps }, found);
    return nextSteps;
  } catch (error) {
    note(`The lines can't be stored: ${errorMessage(error)}`);
    return earlier;
  }
}
