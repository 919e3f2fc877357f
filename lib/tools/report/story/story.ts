/** Tells a failure in the terminal: its cause, its messages, the source, and the fix. */
import { stripVTControlCharacters } from "node:util";
import { type Note, noteText } from "../../diagnosis/words/note.ts";
import { raceLines } from "../../diagnosis/words/thread_lines.ts";
import type { TestOptions } from "../../runner/options.ts";
import { plural } from "../../../util/plural.ts";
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
import { eventsOf, type TimelineEvent } from "./events.ts";
import { firstLines, shortTimeline } from "./fit.ts";
import { sourceRows } from "./source_rows.ts";
import { rowsOf, SCREEN, sentenceRows, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";

/** Stands for `Details:` and the next step, if they are not known yet. */
const USUAL_END = ["", ""];

/** The share of a small screen that one part may take. It has room for a whole sentence. */
const SHARE = { most: 0.4, leastRows: 4 };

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
  const { frame: { title, opening, isComplete }, found } = story;
  const { result, diagnosis } = toldRun(story);
  if (isComplete && !found) return lockCaveats(result, diagnosis, undefined);
  const parts = partsOf(story, style);
  const { repeat, details, cause, facts, uncaught, advice, extras } = parts;
  const timeline = [
    ...title && !isComplete ? [title] : [],
    ...timelineRows(parts.events, style),
  ];
  const withSource = (source: readonly string[]) => [
    ...spaced([repeat]),
    ...details,
    ...spaced([cause, timeline, facts, uncaught, source, advice, extras]),
    "",
    ...parts.remarks,
  ];
  // The row of this empty source is left for the shell's prompt.
  const { below = USUAL_END } = style;
  const used = rowsOf([...opening, ...withSource([""]), ...below], style);
  return withSource(parts.source(SCREEN.rows - used));
}

/** Returns as much of those lines as fits some rows. The parts take their rows in the order of their importance. */
export function storyWithin(
  story: Story,
  rows: number,
  style: Style,
): string[] {
  if (story.frame.isComplete && !story.found) {
    return [...firstLines(storyLines(story, style), rows, style)];
  }
  const parts = partsOf(story, style);
  let left = rows;
  const take = (lines: readonly string[], most = left) => {
    const all = lines.flatMap((line) =>
      rowsOf([line], style) > 1
        ? sentenceRows(stripVTControlCharacters(line), style)
        : line
    );
    const taken = firstLines(all, Math.min(most, left), style);
    left -= rowsOf(taken, style);
    return taken;
  };
  const share = Math.max(SHARE.leastRows, Math.floor(rows * SHARE.most));
  const source = take(parts.source(share));
  const cause = take(parts.cause, share);
  const advice = take(parts.advice, share);
  const uncaught = take(parts.uncaught, share);
  const details = take(parts.details, share);
  const repeat = take(parts.repeat);
  const facts = take(parts.facts, share);
  const timeline = take(shortTimeline(parts.events, left, style));
  const all = [
    repeat,
    cause,
    timeline,
    facts,
    uncaught,
    source,
    advice,
    take(parts.remarks),
  ];
  const { length: blanks } = all.filter((part) => part.length > 0);
  return [...details, ...blanks <= left ? spaced(all) : all.flat()];
}

/** Puts a blank line before each part. */
function spaced(parts: readonly (readonly string[])[]): string[] {
  return parts.flatMap((part) => part.length > 0 ? ["", ...part] : []);
}

/** The rows of a story, in their order. */
interface Parts {
  /** Says that the story is about a repeat of the run. */
  repeat: string[];
  /** The lines that continue the first problem. */
  details: string[];
  cause: string[];
  events: TimelineEvent[];
  /** The notes without a label. */
  facts: string[];
  uncaught: string[];
  source(room: number): string[];
  advice: string[];
  extras: string[];
  remarks: string[];
}

function partsOf(story: Story, style: Style): Parts {
  const {
    frame: { isComplete, extras = [] },
    found,
    logs,
    options,
    startedMs,
  } = story;
  const told = toldRun(story);
  const { result, diagnosis } = told;
  const marks = codeMarksOf(result, diagnosis, found?.lines);
  // A complete opening has the problems and the notes already.
  const notes = isComplete ? [] : diagnosis.notes;
  const details = style.isVerbose ? diagnosis.problems : diagnosis.details;
  const labelled = (...labels: Note["label"][]) =>
    labels.flatMap((wanted) => notes.filter(({ label }) => label === wanted))
      .flatMap((note) => noteRows(note, style));
  const sentences = (texts: readonly string[]) =>
    texts.flatMap((text) => sentenceRows(text, style));
  return {
    repeat: sentences(repeatSentences(story, options)),
    details: isComplete ? [] : details.map((line) => `  ${line}`),
    cause: labelled(diagnosis.cause ? "Cause" : "Seen"),
    // A repeat keeps no logs.
    events: isComplete ? [] : eventsOf(told, found?.other ? [] : logs),
    facts: labelled(undefined),
    uncaught: uncaughtNotes(told).flatMap((note) => noteRows(note, style)),
    source: (room) => sourceRows(marks, { ...options, startedMs }, room, style),
    // Beside a proven cause, a fact is only a side note.
    advice: labelled(
      "Fix",
      ...diagnosis.cause ? ["Seen" as const] : [],
      "Hint",
      "Also",
    ),
    extras: style.isVerbose && extras.length > 0
      ? [...found?.other ? ["In the first run:"] : [], ...extras]
      : [],
    remarks: sentences([
      ...lockCaveats(result, diagnosis, found?.lines),
      ...found ? lineCaveats(found.lines, marks) : [],
      ...isComplete ? [] : remarksOf(story, style),
    ]),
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
