/** Runs a command for one challenge or workload, and prints its verdict. */
import type { Grade } from "../../tools/diagnosis/analysis/ending.ts";
import { isSameFailure } from "../../tools/diagnosis/failure_identity.ts";
import { storeSizeLines } from "../../tools/report/store/size.ts";
import {
  type CommandResult,
  verdictOf,
} from "../../tools/report/terminal/command_result.ts";
import type { Arguments, Flags } from "../../util/command_line.ts";
import { withProgramFor } from "../picking/programs.ts";
import { describeProgram } from "../picking/words.ts";
import { record, recordResult, takeNewNotes } from "../shared/round/round.ts";
import { save, savedFlags } from "../saved/requests.ts";
import { loadExercise } from "../test_options/exercise_file.ts";
import { isWorkloadFile } from "../test_options/flags.ts";
import { singleRequest } from "./arguments.ts";
import type {
  ChallengeCommand,
  Output,
  SideSearch,
  Task,
  TaskResult,
  Workshop,
} from "./command.ts";
import { commonValues } from "./common_values.ts";
import { type Start, withFlags, withProgram } from "./edit_request.ts";
import { runWithVerdict } from "./print_verdict.ts";
import type { Selection } from "./selection.ts";

/** Prepares and runs the selected challenge or workload. Returns the grade of the last run. */
export async function runOne<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  selection: Selection<T>,
  workshop: Workshop,
): Promise<Grade> {
  const task = await prepare(command, selection, workshop);
  const output = chooseOutput(command, selection.parsed);
  const { notice } = task;
  // With --json, stdout has nothing else.
  const print = output.isJson ? console.error : console.log;
  if (notice) print(notice.first);
  const { result } = await runAndPrint(command, task, workshop, output);
  for (const line of takeNewNotes(command.round, storeSizeLines())) {
    console.error(line);
  }
  if (notice) print(notice.last);
  return result.ending.grade;
}

/** Chooses the format of a result from the flags. */
export function chooseOutput<T extends Flags, Options>(
  { round }: ChallengeCommand<T, Options>,
  parsed: Arguments<T>,
): Output {
  const { json: isJson = false, verbose: isVerbose = false, env } =
    commonValues(parsed);
  const isWatched = round !== undefined;
  return { isJson, isVerbose, isRow: false, isWatched, env };
}

/**
 * Runs a task `count` times, or until a run doesn't pass, and prints each verdict.
 * In a watch, a short search over seeds comes first, or runs beside the first run.
 *
 * @returns The last result, and the finding of that search.
 */
export async function runAndPrint<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  prepared: Task<Options>,
  workshop: Workshop,
  output: Output,
): Promise<
  { result: TaskResult<Options>; finding: CommandResult | undefined }
> {
  const searched = await command.search?.(prepared, workshop, {
    ...output,
    mayOverlap: true,
  });
  const { task = prepared, sideSearch } = searched ?? {};
  const getFinding = () => searched?.finding ?? sideSearch?.finding;
  const abridge = (result: CommandResult) => {
    const finding = getFinding();
    if (!finding || output.isVerbose) return undefined;
    return abridgeBelow(finding, result);
  };
  const report = (result: CommandResult) =>
    recordResult(command.round, "test", task.name ?? "", result);
  let next = sideSearch ? besideSearch(command, sideSearch) : command;
  for (let runsLeft = task.count ?? 1;; runsLeft--) {
    const result = await runWithVerdict(next, task, output, abridge, report);
    next = command;
    const hasPassed = result.ending.grade === "valid";
    if (hasPassed) await sideSearch?.makeUp();
    if (!hasPassed || runsLeft === 1) return { result, finding: getFinding() };
  }
}

/** Returns a command whose run knows the search beside it, and never ends before that search. */
function besideSearch<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  sideSearch: SideSearch,
): ChallengeCommand<T, Options> {
  return {
    ...command,
    async run(options, context) {
      try {
        return await command.run(options, { ...context, sideSearch });
      } finally {
        sideSearch.stop(); // it is still running only after an error or an interruption
        await sideSearch.ended;
      }
    },
  };
}

/**
 * Shortens a test's verdict, so that the finding of the search stays on the screen.
 * Only another failure is printed in full. Any other verdict gets one line.
 */
function abridgeBelow(
  finding: CommandResult,
  result: CommandResult,
): CommandResult | undefined {
  const { ending, summary } = result;
  const hasFailed = ending.grade !== "valid" && ending.grade !== "unknown";
  const { failure: found } = finding.ending;
  const isKnown = found && ending.failure &&
    isSameFailure(found, ending.failure, "cause");
  if (hasFailed && !isKnown) return undefined;
  const lines = verdictOf(result).lines.slice(0, 1);
  return { kind: "plain", ending, summary, lines };
}

/** Completes the request with `gyre.json`, finds its program, and saves both if the user asks for that. */
async function prepare<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  { parsed, args, saved, programs }: Selection<T>,
  workshop: Workshop,
): Promise<Task<Options>> {
  const { line, passesNumbersOn } = command;
  const { warn } = workshop;
  const { bin = "", workload = "", save: isSaving } = commonValues(parsed);
  if (isWorkloadFile(workload)) {
    // Do this first, so that a watch notices the fix of a file that can't be loaded.
    record(command.round, { kind: "program", path: workload });
    await loadExercise(workload);
  }
  const typed = singleRequest(parsed, args, passesNumbersOn);
  const id = typed.challenge;
  const savedEntry = id === undefined ? undefined : saved.entries.get(id);
  const savedOptions = savedFlags(line, parsed, savedEntry);
  const request = withFlags(line, typed, savedOptions);
  const savedProgram = id === undefined ? undefined : programs.get(id);
  if (savedProgram || savedOptions.length > 0) {
    const description = describeProgram({
      program: savedProgram?.bin ?? bin,
      saved: savedProgram,
      options: savedOptions,
    });
    warn(`with ${saved.path}, challenge ${id} is ${description}`);
  }

  const prepareWith = async (program: string, start?: Start) => {
    const complete = withProgram(request, program, start);
    const task = await command.prepare(complete, workshop);
    if (isSaving) {
      const confirmation = save(saved, [complete], warn);
      warn(confirmation);
    }
    return task;
  };
  if (savedProgram) return await prepareWith(savedProgram.bin, savedProgram);
  return await withProgramFor(id, bin, prepareWith, warn);
}
