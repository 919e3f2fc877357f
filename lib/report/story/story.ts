/** Tells a failure in the terminal: its cause, its messages, the source, and the fix. */
import { type Note, noteText } from "../../diagnosis/words/note.ts";
import { raceLines } from "../../diagnosis/words/thread_lines.ts";
import type { TestOptions } from "../../runner/options.ts";
import { plural } from "../../util/plural.ts";
import { codeMarksOf } from "../evidence/code_marks.ts";
import {
  repeatSentences,
  type ToldRun,
  toldRun,
  uncaughtNotes,
} from "../evidence/told_run.ts";
import type { Tone } from "../terminal/verdict_colour.ts";
import type { Frame } from "../text/frame.ts";
import { lineCaveats, lockCaveats } from "../text/place_lines.ts";
import type { LogLine } from "../text/timeline.ts";
import { eventsOf } from "./events.ts";
import { sourceRows } from "./source_rows.ts";
import { rowsOf, SCREEN, type Style, wrapped } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";

/** Stands for `Details:` and the next step, if they are not known yet. */
const USUAL_END = ["", ""];

const WHOLE_RUN = "--verbose shows the whole run, with the nodes' logs.";
const FIRST_RUN_RACE =
  "Also: the first run had a data race, which may be a separate bug.";
const STOPPED_EARLY =
  "The test stopped early: --no-fail-fast runs it to the end.";

const TONES: Readonly<Partial<Record<NonNullable<Note["label"]>, Tone>>> = {
  Cause: "invalid",
  Fix: "valid",
};

/** A run, and the words around its story. */
export interface Story extends ToldRun {
  frame: Frame;
  options: TestOptions;
  logs: readonly LogLine[];
  /** The time at which the command started, in ms since 1970. */
  startedMs: number;
}

/** Returns a run's whole verdict. */
export function verdictText(story: Story, style: Style): string[] {
  return [...story.frame.opening, ...storyLines(story, style)];
}

/** Returns the lines after the opening. Blank lines separate their parts. */
export function storyLines(story: Story, style: Style): string[] {
  const { frame, options, startedMs, found } = story;
  const { result, diagnosis } = toldRun(story);
  const locks = lockCaveats(result, diagnosis, found?.lines);
  if (frame.isComplete && !found) return locks;
  const marks = codeMarksOf(result, diagnosis, found?.lines);
  const { details, before, after } = frame.isComplete
    ? { details: [], before: [], after: [] }
    : partsOf(story, style);
  const repeat = repeatSentences(story, options)
    .flatMap((text) => sentenceRows(text, style));
  const uncaught = uncaughtNotes(toldRun(story))
    .flatMap((note) => noteRows(note, style));
  const remarks = [
    ...locks,
    ...found ? lineCaveats(found.lines, marks) : [],
    ...frame.isComplete ? [] : remarksOf(story, style),
  ].flatMap((text) => sentenceRows(text, style));
  const withSource = (source: readonly string[]) => [
    ...repeat.length > 0 ? ["", ...repeat] : [],
    ...details,
    ...[...before, uncaught, source, ...after]
      .flatMap((part) => part.length > 0 ? ["", ...part] : []),
    "",
    ...remarks,
  ];
  // The row of this empty source is left for the shell's prompt.
  const { below = USUAL_END } = style;
  const used = rowsOf([...frame.opening, ...withSource([""]), ...below], style);
  const program = { ...options, startedMs };
  return withSource(sourceRows(marks, program, SCREEN.rows - used, style));
}

interface Parts {
  /** The lines that continue the first problem. */
  details: string[];
  /** The parts before and after the source. */
  before: (readonly string[])[];
  after: (readonly string[])[];
}

function partsOf(story: Story, style: Style): Parts {
  const { frame: { title, extras = [] }, found, logs } = story;
  const told = toldRun(story);
  const { notes, cause, problems, details } = told.diagnosis;
  const labelled = (...labels: Note["label"][]) =>
    labels.flatMap((wanted) => notes.filter(({ label }) => label === wanted))
      .flatMap((note) => noteRows(note, style));
  // A repeat keeps no logs.
  const timeline = timelineRows(
    eventsOf(told, found?.other ? [] : logs),
    style,
  );
  return {
    details: (style.isVerbose ? problems : details).map((line) => `  ${line}`),
    before: [
      labelled(cause ? "Cause" : "Seen"),
      title ? [title, ...timeline] : timeline,
      labelled(undefined),
    ],
    after: [
      // Beside a proven cause, a fact is only a side note.
      labelled("Fix", ...cause ? ["Seen" as const] : [], "Hint", "Also"),
      style.isVerbose && extras.length > 0
        ? [...found?.other ? ["In the first run:"] : [], ...extras]
        : [],
    ],
  };
}

function noteRows(note: Note, style: Style): string[] {
  const { label, text, rows = [], evidence = [] } = note;
  const [first, ...rest] = text ? sentenceRows(noteText(note), style) : [];
  const name = `${label}:`;
  return [
    ...first === undefined ? [] : [
      label
        ? style.paint(name, TONES[label] ?? "unknown") +
          first.slice(name.length)
        : first,
    ],
    ...rest,
    ...rows.map((row) => `  ${row}`),
    ...evidence,
  ];
}

function sentenceRows(text: string, { columns }: Style): string[] {
  if (columns === undefined) return [text];
  const [first, ...rest] = wrapped(text, columns);
  if (rest.length === 0) return [first!];
  const more = wrapped(text.slice(first!.length).trimStart(), columns - 2);
  return [first!, ...more.map((row) => `  ${row}`)];
}

/** Returns the facts about the run as a whole. */
function remarksOf(story: Story, { isVerbose }: Style): string[] {
  const { frame: { remarks = [] }, result } = story;
  const told = toldRun(story);
  const extent = [
    !isVerbose && leftOutText(told),
    result.stoppedEarly && !result.failure && STOPPED_EARLY,
  ].filter(Boolean).join(" ");
  // A repeat has no race detector.
  const races = told.result.races?.length ? [] : raceLines(result);
  return [
    ...races.length > 0 ? [FIRST_RUN_RACE, ...races] : [],
    ...extent ? [extent] : [],
    ...remarks,
  ];
}

/** Says what `--verbose` would add. */
function leftOutText(
  { result, diagnosis: { otherProblems } }: ToldRun,
): string {
  const more = plural(otherProblems, "more problem");
  if (!result.isShort) {
    return otherProblems > 0 ? `${more}: see --verbose.` : "";
  }
  return otherProblems > 0 ? `${more}. ${WHOLE_RUN}` : WHOLE_RUN;
}
