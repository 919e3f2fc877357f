/**
 * Lays out a verdict. Its opening says what failed. The story of the failure and the
 * place of the stored run follow, and the verdict is repeated at the end.
 */
import { shadeOf } from "../../tools/diagnosis/analysis/ending.ts";
import { withWarning } from "../../tools/diagnosis/words/ending_words.ts";
import { layOutOpening } from "../../tools/report/story/opening.ts";
import { storyLines } from "../../tools/report/story/story.ts";
import { sentenceRows, type Style } from "../../tools/report/story/style.ts";
import {
  type CommandResult,
  runOf,
  searchOf,
} from "../../tools/report/terminal/command_result.ts";

/**
 * Returns the verdict and its evidence, which precede the story.
 *
 * @param label The words before the verdict.
 */
export function openingRows(
  result: CommandResult,
  label: string | undefined,
  style: Style,
): string[] {
  const { lines, ending } = result;
  const [verdict, ...evidence] = layOutOpening(lines, ending, style.isVerbose);
  if (verdict === undefined) return [];
  return [
    ...searchOf(result)?.preface ?? [],
    ...verdictRows(label ? `${label}: ${verdict}` : verdict, result, style),
    ...evidence,
  ];
}

/** Returns the story, if the result has one. */
export function storyRows(result: CommandResult, style: Style): string[] {
  const run = runOf(result);
  return run?.kind === "run" ? storyLines(run.json, style) : [];
}

/**
 * Repeats the verdict, because the story may have pushed it off the screen. If the
 * story has only source code, the opening has the evidence, and is repeated whole.
 *
 * @param options.omitsLine Whether a verdict of one line is left to the caller.
 */
export function closingRows(
  result: CommandResult,
  style: Style,
  { omitsLine = false }: { omitsLine?: boolean } = {},
): string[] {
  if (result.kind !== "run") return [];
  const { story } = result.json.diagnosis;
  if (story.isComplete) {
    const hasSource = story.hasLookedForLines &&
      story.places.length + story.functions.length > 0;
    const withoutPreface = { ...result, search: undefined };
    return hasSource
      ? ["", ...openingRows(withoutPreface, undefined, style)]
      : [];
  }
  if (omitsLine) return [];
  const line = `${story.headline.line}.`;
  return verdictRows(withWarning(line, result.ending), result, style);
}

function verdictRows(
  text: string,
  { ending }: CommandResult,
  style: Style,
): string[] {
  return sentenceRows(text, style)
    .map((row) => style.paint(row, shadeOf(ending)));
}
