/**
 * Lays out a verdict. Its opening says what failed. The story of the failure and the
 * place of the stored run follow. In a watch, all of them must fit on the screen.
 */
import { shadeOf } from "../../../tools/diagnosis/analysis/ending.ts";
import { withWarning } from "../../../tools/diagnosis/words/ending_words.ts";
import {
  isUnchecked,
  type Statement,
  statementLines,
} from "../../../tools/diagnosis/words/note.ts";
import { firstLines } from "../../../tools/report/story/fit.ts";
import { storyLines, storyWithin } from "../../../tools/report/story/story.ts";
import {
  rowsOf,
  sentenceRows,
  type Style,
} from "../../../tools/report/story/style.ts";
import {
  type CommandResult,
  runOf,
  searchOf,
} from "../../../tools/report/terminal/command_result.ts";
import { placeLines } from "../../../tools/report/terminal/details.ts";
import type { Output } from "./command.ts";

/** A stand-in for the directory of a run that isn't stored yet, so that the opening leaves rows for it. */
const EXPECTED_PLACE = { directory: "store/latest", files: undefined };

/**
 * Returns the verdict and its evidence, which precede the story. In a watch, they are
 * wrapped and cut to `maxRows`.
 */
export function openingRows(
  result: CommandResult,
  { label, rows: maxRows }: Pick<Output, "label" | "rows">,
  style: Style,
): readonly string[] {
  const { ending, lines: [headline, ...statements] } = result;
  if (headline === undefined) return [];
  const wrap = (line: string) =>
    maxRows === undefined ? [line] : sentenceRows(line, style);
  const layOut = (part: readonly Statement[]) =>
    statementLines(part).flatMap(wrap);

  const verdict = withWarning(statementLines([headline]).join(), ending);
  const verdictRows = wrap(label ? `${label}: ${verdict}` : verdict)
    .map((row) => style.paint(row, shadeOf(ending)));
  const start = [...searchOf(result)?.preface ?? [], ...verdictRows];
  const whole = [...start, ...layOut(statements)];
  if (maxRows === undefined) return whole;
  const room = maxRows - rowsOf(shortDetails(result, style), style);
  if (rowsOf(whole, style) <= room) return whole;

  // Always keep the lines that say what Gyre did not check, and cut the others.
  const unchecked = layOut(statements.filter(isUnchecked));
  const others = layOut(statements.filter((line) => !isUnchecked(line)));
  const kept = firstLines(
    [...start, ...others],
    room - unchecked.length,
    style,
  );
  return [...kept, ...unchecked];
}

/** Returns the whole story, if the result has one, and then the lines `below`. */
export function fullStoryRows(
  result: CommandResult,
  below: readonly string[],
  style: Style,
): readonly string[] {
  const run = runOf(result);
  if (run?.kind !== "run") return below;
  return [...storyLines(run.json, { ...style, below }), ...below];
}

/** Returns as much of the story as fits into `maxRows`, together with the run's place. */
export function shortStoryRows(
  result: CommandResult,
  maxRows: number,
  style: Style,
): readonly string[] {
  const details = shortDetails(result, style);
  const run = runOf(result);
  if (run?.kind !== "run") return details;
  const room = maxRows - rowsOf(details, style);
  return [...storyWithin(run.json, room, style), ...details];
}

/**
 * Returns the place of a run, and the way to repeat it. If those don't fit on one row
 * each, a test keeps only its place. A search also keeps the command that repeats it,
 * because the watch never prints that command otherwise.
 */
function shortDetails(result: CommandResult, style: Style): string[] {
  const expected = result.kind === "run" ? EXPECTED_PLACE : undefined;
  const run = runOf(result);
  const stored = run?.stored ?? expected;
  const repeat = run?.repeat;
  const lines = placeLines(stored, repeat);
  const hasWrappedLine = rowsOf(lines, style) > lines.length;
  if (!hasWrappedLine || !stored) return lines;
  const command = searchOf(result) ? placeLines(undefined, repeat) : [];
  return [...placeLines(stored, undefined), ...command];
}
