/** Renders a command's result without colours: for a table, and for `--json`. */
import { endingOf } from "../../diagnosis/analysis/ending.ts";
import { findReservation } from "../../diagnosis/analysis/reservations.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { layOutOpening, listOpeningLines } from "../story/opening.ts";
import { storyLines } from "../story/story.ts";
import { BRIEF } from "../story/style.ts";
import {
  type CommandResult,
  runOf,
  type RunResult,
  searchOf,
  verdictOf,
} from "./command_result.ts";
import { detailsLines } from "./details.ts";

/**
 * Creates the result of a test from its diagnosis. The caller fills in the
 * other fields, such as `repeat` and `stored`.
 */
export function diagnosedResult(json: Diagnosed): RunResult {
  const { story, nodeError } = json.diagnosis;
  return {
    kind: "run",
    ending: endingOf(json),
    summary: story.headline.row,
    lines: listOpeningLines(json),
    json,
    nodeError,
    isVerbose: false,
    repeat: undefined,
    stored: undefined,
    search: undefined,
    forLines: undefined,
  };
}

/**
 * Returns the text of a result: its verdict, and a brief story if it has one.
 *
 * @param sameErrorAs The row of a table that already has the node's error.
 */
export function resultText(
  result: CommandResult,
  sameErrorAs?: string,
): string[] {
  const shown = verdictOf(result);
  const isVerbose = shown.kind === "run" && shown.isVerbose;
  const { lines, ending } = shown;
  const opening = layOutOpening(lines, ending, isVerbose, sameErrorAs);
  if (opening.length === 0) return [];
  const story = shown.kind === "run"
    ? storyLines(shown.json, { ...BRIEF, isVerbose, sameErrorAs })
    : [];
  const preface = searchOf(shown)?.preface ?? [];
  return [...preface, ...opening, ...story];
}

/** Says what has failed, without naming the test. */
export function problemOf(result: CommandResult): string {
  const shown = verdictOf(result);
  if (shown.kind !== "run") return shown.summary;
  const { story } = shown.json.diagnosis;
  const { heading, rest, error } = story.headline;
  return [heading, rest, error].filter(Boolean).join(" ");
}

/**
 * Returns the output of `--json`, or `undefined` if the result has neither a
 * run nor a search.
 */
export function resultJson(result: CommandResult): object | undefined {
  const { grade, reservations } = verdictOf(result).ending;
  const staleBuild = findReservation(reservations, "old-build")?.build;
  const common = { reservations, staleBuild };
  const run = runOf(result);
  const search = searchOf(result);
  if (!search) {
    if (!run) return undefined;
    return { ...run.json, text: resultText(result), ...common };
  }
  return {
    verdict: search.verdict,
    passed: grade === "valid",
    seeds: search.seeds,
    text: [...resultText(result), ...detailsLines(result)],
    run: run?.stored ? { ...run.json, directory: run.stored.path } : undefined,
    ...common,
  };
}
