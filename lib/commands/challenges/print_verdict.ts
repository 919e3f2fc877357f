/** Prints the verdict of one run. */
import process from "node:process";
import { interruptibly } from "../../tools/system/interrupt.ts";
import { firstLines } from "../../tools/report/story/fit.ts";
import { storyLines, storyWithin } from "../../tools/report/story/story.ts";
import {
  rowsOf,
  sentenceRows,
  type Style,
} from "../../tools/report/story/style.ts";
import {
  type CommandResult,
  detailsLines,
  nextStepLines,
} from "../../tools/report/terminal/command_result.ts";
import { StatusLine } from "../../tools/report/terminal/status_line.ts";
import { paintFor } from "../../tools/report/terminal/verdict_colour.ts";
import type { Flags } from "../../util/command_line.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import type {
  ChallengeCommand,
  Output,
  RunContext,
  Task,
  TaskResult,
} from "./command.ts";

/** Runs a step that shows its progress, and that the user can interrupt. */
export function withContext<Result>(
  { logMs }: Task<unknown>,
  step: (context: RunContext) => Promise<Result>,
): Promise<Result> {
  const status = new StatusLine(logMs);
  return interruptibly((signal, stopListening) =>
    step({
      signal,
      isRow: false,
      isPrinted: true,
      note: (line) => status.note(line),
      progress: (text) => status.show(text),
      started() {},
      blocks: stopListening,
    })
  ).finally(() => status.end());
}

/** Prints the verdict at once, and the story of a failure when the lines of the user's code are found. */
export async function printVerdict<T extends Flags, Options>(
  { line: { name }, gyre, closingLines }: ChallengeCommand<T, Options>,
  task: Task<Options>,
  result: TaskResult<Options>,
  output: Output,
): Promise<void> {
  const { isJson, isVerbose, rows } = output;
  const { stdout, env } = process;
  const columns = stdout.isTTY && stdout.columns || undefined;
  const style = { isVerbose, paint: paintFor(stdout, env), columns };
  const opening = isJson ? [] : openingOf(result, output, style);
  // Ctrl-C must only skip the lines, even if it comes right after the verdict.
  const finished = await withContext(task, async (context) => {
    print(opening);
    return await result.telling?.finish(context);
  });
  const { json, story, error, ...ended } = { ...result, ...finished };
  const details = [
    ...detailsLines(ended),
    ...nextStepLines(ended, gyre, isVerbose),
  ];
  if (isJson) {
    if (json) console.log(stringifyExact(json));
    for (const line of details) console.error(line);
  } else if (rows !== undefined) {
    const below = shortDetails(ended, style);
    const room = rows - rowsOf([...opening, ...below], style);
    print([...story ? storyWithin(story, room, style) : [], ...below]);
  } else if (opening.length > 0) {
    const below = [...details, ...closingLines?.(result) ?? []];
    print([...story ? storyLines(story, { ...style, below }) : [], ...below]);
  }
  if (error !== undefined) console.error(`${name}: ${error}`);
}

/** Returns the lines that don't wait for the lines of the user's code. */
function openingOf(
  result: TaskResult<unknown>,
  { label, rows }: Output,
  style: Style,
): readonly string[] {
  const { grade, shade = grade, lines, headline = 0, telling } = result;
  const [first, ...rest] = telling?.opening ?? lines.slice(headline);
  if (first === undefined) return [];
  const wrap = (line: string) =>
    rows === undefined ? [line] : sentenceRows(line, style);
  const all = [
    ...lines.slice(0, headline),
    ...wrap(label ? `${label}: ${first}` : first).map((row) =>
      style.paint(row, shade)
    ),
    ...rest.flatMap(wrap),
  ];
  if (rows === undefined) return all;
  const room = rows - rowsOf(shortDetails(result, style), style);
  if (rowsOf(all, style) <= room) return all;
  // However many hints a pass has, it says what it did not check.
  const limits = rest.filter((line) => line === result.unchecked).flatMap(wrap);
  const others = all.filter((row) => !limits.includes(row));
  return [...firstLines(others, room - limits.length, style), ...limits];
}

/** Leaves out a command that would take further rows. The report has all commands. */
function shortDetails(result: CommandResult, style: Style): string[] {
  const lines = detailsLines(result);
  return rowsOf(lines, style) > lines.length && result.directory
    ? detailsLines({ ...result, repeat: undefined })
    : lines;
}

function print(lines: readonly string[]): void {
  if (lines.length > 0) console.log(lines.join("\n"));
}
