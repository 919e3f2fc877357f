/**
 * Renders the verdict of a run for the terminal. A verdict has opening lines,
 * and then a story: the quoted source, the timeline, the cause and the advice.
 * These functions read the source files that the story quotes.
 */
import { endingOf } from "../../diagnosis/analysis/ending.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { readSources } from "../../source/own_source.ts";
import { layOutStory } from "./layout.ts";
import { layOutOpening, listOpeningLines } from "./opening.ts";
import type { Style } from "./style.ts";

/** Returns a run's whole verdict: its opening and its story. */
export function verdictText(run: Diagnosed, style: Style): string[] {
  return [
    ...layOutOpening(listOpeningLines(run), endingOf(run), style.isVerbose),
    ...storyLines(run, style),
  ];
}

/** Returns the lines after the opening. Blank lines separate their parts. */
export function storyLines(run: Diagnosed, style: Style): string[] {
  const { places, functions, program } = run.diagnosis.story;
  const sources = readSources([...places, ...functions], program);
  return layOutStory(run, sources, style);
}
