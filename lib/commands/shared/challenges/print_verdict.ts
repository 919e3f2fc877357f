/** Runs one task, and prints its verdict. */
import process from "node:process";
import { interruptibly } from "../../../tools/system/interrupt.ts";
import { firstLines } from "../../../tools/report/story/fit.ts";
import { storyLines, storyWithin } from "../../../tools/report/story/story.ts";
import {
  rowsOf,
  sentenceRows,
  type Style,
} from "../../../tools/report/story/style.ts";
import { shadeOf } from "../../../tools/diagnosis/analysis/ending.ts";
import { withWarning } from "../../../tools/diagnosis/words/ending_words.ts";
import {
  type CommandResult,
  runOf,
  searchOf,
  verdictOf,
} from "../../../tools/report/terminal/command_result.ts";
import {
  detailsLines,
  nextStepLines,
  placeLines,
} from "../../../tools/report/terminal/details.ts";
import { StatusLine } from "../../../tools/report/terminal/status_line.ts";
import { paintFor } from "../../../tools/report/terminal/verdict_colour.ts";
import type { Flags } from "../../../util/command_line.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import type { ChallengeCommand, Output, Task, TaskResult } from "./command.ts";
import { attempt } from "./attempt.ts";
import { mayNotLoad } from "./substitute.ts";
import {
  isUnchecked,
  type Statement,
  statementLines,
} from "../../../tools/diagnosis/words/note.ts";
import { resultJson } from "../../../tools/report/terminal/result_text.ts";

const LATEST = { directory: "store/latest", files: undefined };

/** A result that is printed in place of a whole verdict, and the rows that it may take. */
export interface Abridged extends Pick<Output, "rows"> {
  result: CommandResult;
}

/**
 * Prints the start of the verdict at once, and the story of a failure when the
 * lines of the user's code are found. The user can interrupt both steps.
 *
 * @param abridge Returns `undefined` if the whole verdict is wanted.
 * @param onResult Is called once, before any search for lines.
 */
export async function runWithVerdict<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  task: Task<Options>,
  output: Output,
  abridge: (result: CommandResult) => Abridged | undefined,
  onResult: (result: CommandResult) => void,
): Promise<TaskResult<Options>> {
  const { isRow, label } = output;
  const status = new StatusLine(task.logMs);
  let opening: readonly string[] | undefined;
  let isReported = false;
  const result = await interruptibly((signal, listen) =>
    attempt(command, task, {
      signal,
      isRow,
      note: (line) => status.note(line),
      progress: (text) =>
        status.show(label && !opening ? `${label}: ${text}` : text),
      started() {},
      blocks: () => listen(false),
      printOpening(verdict) {
        if (abridge(verdict) || mayNotLoad(verdict, task)) return false;
        // Ctrl-C must only skip the lines, even if it comes right after the verdict.
        listen(true);
        status.end();
        opening = printOpening(verdict, output);
        return true;
      },
      stored(result) {
        // Without an opening, a failed check of the runner may still replace the result.
        if (!opening) return;
        onResult(result);
        isReported = true;
      },
    })
  ).finally(() => status.end());
  if (!isReported) onResult(result);
  const abridged = opening ? undefined : abridge(result);
  const shown = abridged?.result ?? result;
  const space = { ...output, rows: abridged?.rows ?? output.rows };
  printRest(command, shown, space, opening ?? printOpening(shown, space));
  return result;
}

function styleOf({ isVerbose }: Output): Style {
  const { stdout, env } = process;
  const columns = stdout.isTTY && stdout.columns || undefined;
  return {
    isVerbose,
    paint: paintFor(stdout, env),
    columns,
    rows: stdout.rows,
  };
}

/** Prints the lines that don't wait for the lines of the user's code, and returns them. */
function printOpening(
  result: CommandResult,
  output: Output,
): readonly string[] {
  const lines = output.isJson ? [] : openingRows(verdictOf(result), output);
  print(lines);
  return lines;
}

function openingRows(result: CommandResult, output: Output): readonly string[] {
  const { ending, lines } = result;
  const { preface = [] } = searchOf(result) ?? {};
  const { label, rows } = output;
  const style = styleOf(output);
  const wrap = (line: string) =>
    rows === undefined ? [line] : sentenceRows(line, style);
  const [first, ...rest] = lines;
  if (first === undefined) return [];
  const rowsFor = (part: readonly Statement[]) =>
    statementLines(part).flatMap(wrap);
  const verdict = withWarning(statementLines([first]).join(), ending);
  const start = [
    ...preface,
    ...wrap(label ? `${label}: ${verdict}` : verdict).map((row) =>
      style.paint(row, shadeOf(ending))
    ),
  ];
  const all = [...start, ...rowsFor(rest)];
  if (rows === undefined) return all;
  const details = shortDetails(result, style);
  const room = rows - rowsOf(details, style);
  if (rowsOf(all, style) <= room) return all;
  // However many hints a pass has, it says what it did not check.
  const limits = rowsFor(rest.filter(isUnchecked));
  const others = [
    ...start,
    ...rowsFor(rest.filter((one) => !isUnchecked(one))),
  ];
  return [...firstLines(others, room - limits.length, style), ...limits];
}

function printRest<T extends Flags, Options>(
  { line: { name }, gyre, closingLines }: ChallengeCommand<T, Options>,
  result: CommandResult,
  output: Output,
  opening: readonly string[],
): void {
  const run = runOf(result);
  const diagnosed = run?.kind === "run" ? run.json : undefined;
  const { isJson, isVerbose, rows } = output;
  const style = styleOf(output);
  const details = [
    ...detailsLines(result),
    ...nextStepLines(result, gyre, isVerbose),
  ];
  if (isJson) {
    const json = resultJson(result);
    if (json) console.log(stringifyExact(json));
    for (const line of details) console.error(line);
  } else if (rows !== undefined) {
    const below = shortDetails(result, style);
    const room = rows - rowsOf([...opening, ...below], style);
    print([...diagnosed ? storyWithin(diagnosed, room, style) : [], ...below]);
  } else if (opening.length > 0) {
    const below = [...details, ...closingLines?.(result) ?? []];
    print([
      ...diagnosed ? storyLines(diagnosed, { ...style, below }) : [],
      ...below,
    ]);
  }
  if (result.kind === "error") console.error(`${name}: ${result.error}`);
}

/** Leaves out a test's command if it would take further rows. A search's command stays, because the watch never prints it otherwise. */
function shortDetails(result: CommandResult, style: Style): string[] {
  // A test is stored only after its opening, which must leave room for these lines.
  const expected = result.kind === "run" ? LATEST : undefined;
  const { stored = expected, repeat } = runOf(result) ?? {};
  const lines = placeLines(stored, repeat);
  if (rowsOf(lines, style) === lines.length || !stored) return lines;
  const command = searchOf(result) ? placeLines(undefined, repeat) : [];
  return [...placeLines(stored, undefined), ...command];
}

function print(lines: readonly string[]): void {
  if (lines.length > 0) console.log(lines.join("\n"));
}
