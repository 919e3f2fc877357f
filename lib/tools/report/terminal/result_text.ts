/** Renders a command's result without colours: for a table, and for `--json`. */
import { type CommandResult, detailsLines } from "./command_result.ts";
import { statementLines } from "../../diagnosis/words/note.ts";
import { BRIEF } from "../story/style.ts";
import { storyLines } from "../story/story.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { openingOf } from "../story/opening.ts";
import { shadeOf } from "../../diagnosis/analysis/summary.ts";

/** Returns the parts of a result that its diagnosis decides. */
export function diagnosedResult(diagnosed: Diagnosed): CommandResult {
  const { grade, story, nodeError } = diagnosed.diagnosis;
  const { row: summary } = story.headline;
  const lines = openingOf(diagnosed);
  return {
    grade,
    shade: shadeOf(diagnosed),
    summary,
    lines,
    diagnosed,
    nodeError,
  };
}

/** Returns the verdict, or its summary, after the warning about an old build. That comes first, because a table cuts off the end of a row. */
export function withWarning(
  verdict: string,
  { staleBuild }: CommandResult,
): string {
  return staleBuild ? `(build older than its source) ${verdict}` : verdict;
}

/** @param sameErrorAs The row of a table that already has the node's error. */
export function resultText(
  result: CommandResult,
  sameErrorAs?: string,
): string[] {
  const { preface = [], lines, diagnosed, isVerbose = false } = result;
  const [verdict, ...rest] = statementLines(lines, sameErrorAs);
  if (verdict === undefined) return [];
  const style = { ...BRIEF, isVerbose, sameErrorAs };
  const story = diagnosed ? storyLines(diagnosed, style) : [];
  return [...preface, withWarning(verdict, result), ...rest, ...story];
}

/** Returns the output of `--json`, unless an error came before the verdict. */
export function resultJson(result: CommandResult): object | undefined {
  const { json, search, path, staleBuild } = result;
  if (!search) return json && { ...json, text: resultText(result), staleBuild };
  const text = [...resultText(result), ...detailsLines(result)];
  const run = path && { ...json, directory: path };
  return { ...search, text, run, staleBuild };
}
