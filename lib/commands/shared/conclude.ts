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
import { identifyFailure } from "../../tools/diagnosis/failure_identity.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { REPEAT_FILE } from "../../tools/report/store/messages_file.ts";
import { restrictFiles } from "../../tools/report/secrets/env_file.ts";
import { withoutCommandValues } from "../../tools/report/secrets/shared_result.ts";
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
import { lackOfObserver } from "../../tools/source_lines/observable.ts";
import { errorMessage } from "../../util/describe_error.ts";
import type { RunContext } from "../challenges/command.ts";
import type { Repeatable } from "./look_for_lines.ts";
import {
  suggestAllAfterPass,
  suggestForReport,
} from "../suggestions/next_steps.ts";

/** The results of a run, as they are stored and as `--json` prints them. */
type ResultsJson = Conclusion["results"];

/** A run whose verdict a command shows, with the parts in which the commands differ. */
export interface ShownRun extends StorableRun, Repeatable {
  /** Returns the run's directory, which has the nodes' logs. */
  openStore(): Store;
  /** The arguments of `gyre` that repeat the run and show its lines. */
  args: readonly string[];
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
  const json = resultsOf(run, diagnose(run, undefined, examined));
  const unstored = createResult(run, json, isInterrupted);
  const tellsStory = context.tellsStory?.(unstored) ?? false;
  if (tellsStory) context.printOpening?.(unstored);
  const result = await withStore(
    unstored,
    () => storeRun(run, json, unstored.ending.grade, context),
  );
  context.stored?.(result);

  const wantsLines = json.diagnosis.needsLines && !isInterrupted;
  if (!wantsLines || !hasSymptoms(examined) || !canRepeat(run)) return result;
  return tellsStory
    ? await withLines(result, run, examined, context)
    : await withCommandForLines(result, run);
}

/** A repeat needs the user's program, or a module that the simulator can observe. */
function canRepeat({ options, observe }: ShownRun): boolean {
  return options.named !== undefined || observe !== undefined;
}

/** Looks for the lines of a failure, and adds them to the result and to the stored run. */
async function withLines(
  result: RunResult & { stored: StoredRun },
  run: ShownRun,
  examined: Failed,
  context: RunContext,
): Promise<RunResult> {
  // A pass doesn't need these modules, which take a while to load.
  const { lookForLines } = await import("./look_for_lines.ts");
  const found = await lookForLines(run, examined, context);
  const diagnosis = diagnose(run, found, examined);
  const json = { ...resultsOf(run, diagnosis), lines: found.lines };
  const { stored } = result;
  const nextSteps = await storeLines(run, result, json, found, context);
  return { ...result, json, stored: { ...stored, nextSteps } };
}

function hasSymptoms(examined: Examination): examined is Failed {
  return examined.symptoms !== undefined;
}

function createResult(
  run: ShownRun,
  json: ResultsJson,
  isInterrupted: boolean,
): RunResult {
  const { searched, shortRepeat = run.repeat } = run;
  const result = diagnosedResult(json);
  const ownGrade = isInterrupted ? "interrupted" : result.ending.grade;
  return {
    ...result,
    ending: {
      ...result.ending,
      grade: searched?.grade ?? ownGrade,
      failure: identifyFailure(run.result, json.diagnosis.cause?.kind),
    },
    isVerbose: run.invocation.isVerbose ?? false,
    repeat: shortRepeat,
    search: searched?.facts,
    otherCommands: run.invocation.otherCommands,
  };
}

/** Writes the run's files, and returns their place. */
async function storeRun(
  run: ShownRun,
  json: ResultsJson,
  grade: Grade,
  { isRow }: RunContext,
): Promise<StoredRun> {
  const { result, search } = run;
  const { directory: path, shown } = run.openStore();
  // An interrupted search has still found its failure.
  const isCutShort = grade === "interrupted" && !search;
  const hasFailed = !json.passed && !isCutShort;
  const nextSteps = hasFailed ? suggestSteps(run, json, path) : undefined;
  await saveRun(path, run, toConclusion(run, json, nextSteps, path));
  const files = result.files && saveNodeFiles(path, result.files);
  restrictFiles(path, run.invocation.env);
  const directory = relative(".", isRow ? path : shown());
  return { path, directory, files, nextSteps };
}

/** Returns the results to store, with the commands that the run's report suggests. */
function toConclusion(
  { invocation }: ShownRun,
  results: ResultsJson,
  nextSteps: NextSteps | undefined,
  path: string,
): Conclusion {
  const commands = {
    ...suggestForReport(nextSteps ?? { show: [] }, path, invocation),
    ...results.passed ? suggestAllAfterPass(invocation) : {},
  };
  return { results: withoutCommandValues(results), commands };
}

/**
 * Suggests the commands with which the user can look into a run.
 *
 * @param path The run's own directory.
 */
function suggestSteps(
  { result, options, logs, sim }: ShownRun,
  { diagnosis }: ResultsJson,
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
async function storeLines(
  run: ShownRun,
  first: RunResult & { stored: StoredRun },
  json: ResultsJson,
  found: FoundLines,
  { signal, note }: RunContext,
): Promise<NextSteps | undefined> {
  const { path, nextSteps: earlier } = first.stored;
  if (signal.aborted) return earlier;
  const { other: repeat } = found;
  let nextSteps = earlier;
  if (earlier && repeat) {
    nextSteps = {
      ...earlier,
      ...nextStepsOf(repeat.result, run.options, repeat),
      run: relative(".", join(path, REPEAT_FILE)),
    };
  }
  try {
    const conclusion = {
      ...toConclusion(run, json, nextSteps, path),
      firstDiagnosis: repeat && first.json.diagnosis,
    };
    await saveLines(path, run, conclusion, found);
    return nextSteps;
  } catch (error) {
    note(`The lines can't be stored: ${errorMessage(error)}`);
    return earlier;
  }
}
