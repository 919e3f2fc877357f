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
} from "../evidence/told_run.ts";
import type { Tone } from "../terminal/verdict_colour.ts";
import type { Frame } from "../text/frame.ts";
import { lineCaveats } from "../text/place_lines.ts";
import type { LogLine } from "../text/timeline.ts";
import { messageRows } from "./message_rows.ts";
import { sourceRows } from "./source_rows.ts";
import { rowsOf, SCREEN, type Style, wrapped } from "./style.ts";

/** The usual rows after a story: `Details:`, the next step, and the shell's prompt. */
const ROWS_BELOW = 3;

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
  const { isComplete, opening } = frame;
  if (isComplete && !found) return [];
  const told = toldRun(story);
  const { result, diagnosis } = told;
  const notes = (...labels: Note["label"][]) =>
    isComplete
      ? []
      : diagnosis.notes.filter(({ label }) => labels.includes(label))
        .flatMap((note) => noteRows(note, style));
  const details = (of: ToldRun) =>
    isComplete
      ? []
      : (style.isVerbose ? of.diagnosis.problems : of.diagnosis.details)
        .map((line) => `  ${line}`);
  const repeat = repeatSentences(story, options.nodeIds)
    .flatMap((text) => sentenceRows(text, style));
  const timeline = isComplete
    ? []
    : messageRows(told, found?.other ? [] : story.logs, style);
  const start = repeat.length > 0
    ? [[], [...repeat, ...details(told)]]
    : [details(told)];
  const before = [
    notes(diagnosis.cause ? "Cause" : "Seen"),
    [...frame.title ? [frame.title] : [], ...timeline],
    notes(undefined),
  ];
  const after = [
    [
      ...notes("Fix"),
      ...diagnosis.cause ? notes("Seen") : [],
      ...notes("Hint", "Also"),
    ],
    style.isVerbose ? frame.extras ?? [] : [],
  ];
  const marks = codeMarksOf(result, diagnosis, found?.lines);
  const caveats = found ? lineCaveats(found.lines, marks) : [];
  const end = remarkRows(story, caveats, style);
  const joined = (source: readonly string[]) => [
    ...start[0]!,
    ...[...start.slice(1), ...before, source, ...after]
      .flatMap((part) => part.length > 0 ? ["", ...part] : []),
    "",
    ...end,
  ];
  const used =
    rowsOf([...opening, ...joined([""]), ...style.below ?? []], style) +
    (style.below ? 0 : ROWS_BELOW - 1);
  const program = { ...options, startedMs };
  return joined(sourceRows(marks, program, SCREEN.rows - used, style));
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

function remarkRows(
  story: Story,
  caveats: readonly string[],
  style: Style,
): string[] {
  const told = toldRun(story);
  const { frame: { remarks = [], isComplete }, found, result } = story;
  const isBrief = !style.isVerbose && !isComplete;
  const count = isBrief ? told.diagnosis.otherProblems : 0;
  const extent = [
    ...count > 0
      ? [
        `${plural(count, "more problem")}${
          result.isShort ? "." : ": see --verbose."
        }`,
      ]
      : [],
    ...result.isShort && isBrief
      ? ["--verbose shows the whole run, with the nodes' logs."]
      : [],
    ...result.stoppedEarly && !result.failure ? [STOPPED_EARLY] : [],
  ].join(" ");
  const races = found?.other && !told.result.races?.length
    ? raceLines(result)
    : [];
  const own = [
    ...caveats,
    ...extent ? [extent] : [],
  ];
  return [
    ...races.length > 0
      ? [
        "Also: the first run had a data race, which may be a separate bug.",
        ...races,
      ]
      : [],
    ...[...own, ...remarks].flatMap((text) => sentenceRows(text, style)),
  ];
}
