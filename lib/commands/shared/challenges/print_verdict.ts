/**
 * Runs one task, and prints its verdict in two parts. The opening says what failed.
 * The rest has the story of the failure, which quotes the user's code, and the
 * place of the stored run. Finding the source lines to quote takes a while.
 */
import process from "node:process";
import { rowsOf, type Style } from "../../../tools/report/story/style.ts";
import {
  type CommandResult,
  verdictOf,
} from "../../../tools/report/terminal/command_result.ts";
import { detailsLines } from "../../../tools/report/terminal/details.ts";
import { resultJson } from "../../../tools/report/terminal/result_text.ts";
import { StatusLine } from "../../../tools/report/terminal/status_line.ts";
import { paintFor } from "../../../tools/report/terminal/verdict_colour.ts";
import { interruptibly } from "../../../tools/system/interrupt.ts";
import type { Flags } from "../../../util/command_line.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { linesAfterPass, nextStepLines } from "../suggestions/next_steps.ts";
import { attempt } from "./attempt.ts";
import type { ChallengeCommand, Output, Task, TaskResult } from "./command.ts";
import { mayBeUnloadable } from "./substitute.ts";
import { fullStoryRows, openingRows, shortStoryRows } from "./verdict_rows.ts";

/** A result that is printed in place of the full verdict, and the screen rows that it may take. */
export interface Abridged extends Pick<Output, "rows"> {
  result: CommandResult;
}

/**
 * Prints the opening at once, and the rest when the source lines are found. The
 * user can interrupt both the run and the search for source lines.
 *
 * @param abridge Returns a shorter result to print instead, or `undefined` to
 * print the verdict in full.
 * @param onResult Is called once, before any search for source lines.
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
  /** The first lines of the verdict, once they are on the screen. */
  let opening: readonly string[] | undefined;
  const report = once(onResult);
  const result = await interruptibly((signal, listening) =>
    attempt(command, task, {
      signal,
      isRow,
      note: (line) => status.note(line),
      progress(text) {
        const needsLabel = label && !opening;
        status.show(needsLabel ? `${label}: ${text}` : text);
      },
      started() {},
      blocks: listening.stop,
      tellsStory: (verdict) =>
        !abridge(verdict) && !mayBeUnloadable(verdict, task),
      printOpening(verdict) {
        // Ctrl-C must only skip the source lines, even if it comes right after the verdict.
        listening.resume();
        status.end();
        opening = printOpening(verdict, output);
      },
      stored(verdict) {
        // Until the opening is printed, `attempt` may still withdraw the verdict.
        if (opening) report(verdict);
      },
    })
  ).finally(() => status.end());
  report(result);
  if (opening) {
    printRest(command, result, output, opening);
  } else {
    const shown = abridge(result) ?? { result };
    printBothParts(command, shown, output);
  }
  return result;
}

/** Returns a function that ignores all calls after the first. */
function once<T>(callback: (value: T) => void): (value: T) => void {
  let isCalled = false;
  return (value) => {
    if (!isCalled) callback(value);
    isCalled = true;
  };
}

function printBothParts<T extends Flags, Options>(
  command: ChallengeCommand<T, Options>,
  { result, rows }: Abridged,
  output: Output,
): void {
  const fitted = { ...output, rows: rows ?? output.rows };
  const opening = printOpening(result, fitted);
  printRest(command, result, fitted, opening);
}

/** Prints the opening, and returns its lines. JSON has no opening. */
function printOpening(
  result: CommandResult,
  output: Output,
): readonly string[] {
  if (output.isJson) return [];
  const lines = openingRows(verdictOf(result), output, terminalStyle(output));
  print(lines);
  return lines;
}

/**
 * Prints the JSON, or as much of the rest as fits in `output.rows`, or else all of
 * it. In each format, the error of a command that could not run goes to stderr.
 */
function printRest<T extends Flags, Options>(
  { line, gyre, closingLines }: ChallengeCommand<T, Options>,
  result: CommandResult,
  output: Output,
  opening: readonly string[],
): void {
  const { isJson, isVerbose, rows } = output;
  const style = terminalStyle(output);
  const details = [
    ...detailsLines(result),
    ...nextStepLines(result, gyre, isVerbose),
  ];
  if (isJson) {
    const json = resultJson(result);
    if (json) console.log(stringifyExact(json));
    for (const detail of details) console.error(detail);
  } else if (rows !== undefined) {
    const rowsLeft = rows - rowsOf(opening, style);
    const story = shortStoryRows(result, rowsLeft, style);
    const whole = [...story, ...linesAfterPass(result, gyre)];
    print(rowsOf(whole, style) <= rowsLeft ? whole : story);
  } else if (opening.length > 0) {
    const closing = closingLines?.(result) ?? [];
    print(fullStoryRows(result, [...details, ...closing], style));
  }
  if (result.kind === "error") console.error(`${line.name}: ${result.error}`);
}

function terminalStyle({ isVerbose }: Output): Style {
  const { stdout, env } = process;
  const hasWidth = stdout.isTTY && stdout.columns > 0;
  return {
    isVerbose,
    paint: paintFor(stdout, env),
    columns: hasWidth ? stdout.columns : undefined,
    rows: stdout.rows,
  };
}

function print(lines: readonly string[]): void {
  if (lines.length > 0) console.log(lines.join("\n"));
}
