/** Runs a command for one challenge or workload, and prints its verdict. */
import { storeSizeLines } from "../../../tools/report/store/size.ts";
import type { Grade } from "../../../tools/diagnosis/analysis/ending.ts";
import {
  type CommandResult,
  verdictOf,
} from "../../../tools/report/terminal/command_result.ts";
import type { Arguments, Flags } from "../../../util/command_line.ts";
import { save, savedFlags } from "../saved/requests.ts";
import { recordResult, unsaid } from "../round/round.ts";
import { rowsForVerdict, VERDICT_ROWS } from "../round/screen.ts";
import type {
  ChallengeCommand,
  Output,
  Task,
  TaskResult,
  Workshop,
} from "./command.ts";
import { requestOf, type Start, withFlags, withProgram } from "./arguments.ts";
import { withProgramFor } from "../picking/programs.ts";
import type { Selection } from "./selection.ts";
import { programText } from "../table/table.ts";
import { type Abridged, runWithVerdict } from "./print_verdict.ts";

/** Returns the grade of the last run. */
export async function runOne<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  selection: Selection<T>,
  workshop: Workshop,
): Promise<Grade> {
  const task = await prepare(command, selection, workshop);
  const output = outputOf(command, selection.parsed);
  const { result } = await runAndPrint(command, task, workshop, output);
  for (const line of unsaid(command.round, storeSizeLines())) {
    console.error(line);
  }
  return result.ending.grade;
}

/** @param tableRows The height of the table that follows, if one does. */
export function outputOf<T extends Flags, Options>(
  { round }: ChallengeCommand<T, Options>,
  { values }: Arguments<T>,
  tableRows = 0,
): Output {
  const isVerbose = !!values["verbose"];
  return {
    isJson: !!values["json"],
    isVerbose,
    isRow: tableRows > 0,
    rows: round && !isVerbose ? rowsForVerdict(tableRows) : undefined,
  };
}

/**
 * Runs a task as often as it asks for, and prints each verdict. In a watch, a short search comes first.
 * Returns the last result, and the finding of that search.
 */
export async function runAndPrint<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  prepared: Task<Options>,
  workshop: Workshop,
  output: Output,
): Promise<
  { result: TaskResult<Options>; finding: CommandResult | undefined }
> {
  const { task = prepared, finding } =
    await command.search?.(prepared, workshop, output) ?? {};
  // Only a failure of another kind may push a finding off the screen.
  const abridge = (result: CommandResult): Abridged | undefined => {
    const { ending, ending: { grade }, summary } = result;
    const keepsFinding = finding && output.rows !== undefined &&
      (grade === "valid" || grade === "unknown" ||
        ending.failureKind === finding.ending.failureKind);
    if (!keepsFinding) return undefined;
    const lines = verdictOf(result).lines.slice(0, 1);
    return {
      result: { kind: "plain", ending, summary, lines },
      rows: VERDICT_ROWS,
    };
  };
  const report = (result: CommandResult) =>
    recordResult(command.round, "test", task.name ?? "", result);
  for (let left = task.count ?? 1;; left--) {
    const result = await runWithVerdict(command, task, output, abridge, report);
    if (result.ending.grade !== "valid" || left === 1) {
      return { result, finding };
    }
  }
}

async function prepare<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  { parsed, args, saved, programs }: Selection<T>,
  workshop: Workshop,
): Promise<Task<Options>> {
  const { line, passesNumbersOn } = command;
  const { warn } = workshop;
  const typed = requestOf(parsed, args, passesNumbersOn);
  const id = typed.challenge ?? "";
  const options = savedFlags(line, parsed, saved.entries.get(id));
  const request = withFlags(line, typed, options);
  const prepareWith = async (program: string, start?: Start) => {
    const complete = withProgram(request, program, start);
    const task = await command.prepare(complete, workshop);
    if (parsed.values["save"]) warn(save(saved, [complete], warn));
    return task;
  };
  const entry = programs.get(id);
  const bin = String(parsed.values["bin"] ?? "");
  if (entry || options.length > 0) {
    const program = entry?.bin ?? bin;
    const text = programText({ program, saved: entry, options });
    warn(`with ${saved.path}, challenge ${id} is ${text}`);
  }
  return entry
    ? await prepareWith(entry.bin, entry)
    : await withProgramFor(typed.challenge, bin, prepareWith, warn);
}
