/**
 * Creates the first screen of a test's report. This module reads the source
 * files, so that the layout itself needs no disk access.
 */
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { readSources } from "../../source/own_source.ts";
import type { Invocation } from "../invocation.ts";
import type { Report } from "./first_screen.ts";
import { layOutPanes } from "./story_panes.ts";

/** Reads the source files of a run's story and of its messages, and lays the story out. */
export function storyScreen(
  run: Diagnosed,
  invocation: Invocation,
): Promise<Omit<Report, "commands">> {
  const { places, functions, arrows, program } = run.diagnosis.story;
  const senders = arrows.flatMap((arrow) => arrow.senders);
  const sources = readSources([...places, ...functions, ...senders], program);
  return layOutPanes(run, sources, invocation);
}
