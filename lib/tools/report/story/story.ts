/**
 * Renders the verdict of a run for the terminal. A verdict has opening lines,
 * and then a story: the cause, the timeline, the quoted source and the advice.
 * These functions read the source files that the story quotes.
 */
import { endingOf } from "../../diagnosis/analysis/ending.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { withWarning } from "../../diagnosis/words/ending_words.ts";
import { statementLines } from "../../diagnosis/words/note.ts";
import { readSources } from "../../source/own_source.ts";
import type { Sources } from "../../source/sources.ts";
import { layOutStory } from "./layout.ts";
import { layOutWithin } from "./layout_within.ts";
import { listOpeningLines } from "./opening.ts";
import type { Style } from "./style.ts";

/** Returns a run's whole verdict: its opening and its story. */
export function verdictText(run: Diagnosed, style: Style): string[] {
  const [first = "", ...rest] = statementLines(listOpeningLines(run));
  return [
    withWarning(first, endingOf(run)),
    ...rest,
    ...storyLines(run, style),
  ];
}

/** Returns the lines after the opening. Blank lines separate their parts. */
export function storyLines(run: Diagnosed, style: Style): string[] {
  return layOutStory(run, readStorySources(run), style);
}

/** Like {@linkcode storyLines}, but never takes more than the given number of rows. */
export function storyWithin(
  run: Diagnosed,
  rows: number,
  style: Style,
): string[] {
  return layOutWithin(run, readStorySources(run), rows, style);
}

function readStorySources(run: Diagnosed): Sources {
  const { places, functions, program } = run.diagnosis.story;
  return readSources([...places, ...functions], program);
}
