/**
 * Renders each part of a run's story for the terminal: the cause, the messages,
 * the source, and the fix. The caller decides how many rows each part gets.
 */
import { plural } from "../../../util/plural.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import {
  type Note,
  noteText,
  statementLines,
} from "../../diagnosis/words/note.ts";
import type { Sources } from "../../source/sources.ts";
import { chooseNotes } from "../evidence/notes.ts";
import { withoutForeignCode } from "../evidence/shareable.ts";
import type { Tone } from "../terminal/verdict_colour.ts";
import { contrastRows } from "./contrast_rows.ts";
import { buildTimeline, type TimelineEvent } from "./events.ts";
import { type SourceRoom, sourceRows } from "./source_rows.ts";
import { sentenceRows, type Style } from "./style.ts";

const STOPPED_EARLY =
  "The test stopped early: --no-fail-fast runs it to the end.";

const LABEL_TONES: Readonly<Partial<Record<NonNullable<Note["label"]>, Tone>>> =
  { Cause: "invalid", Fix: "valid" };

/** The parts of a story, in their order on the screen. */
export interface Parts {
  /** A notice, if the story is about a repeat of the run and not the original. */
  repeat: string[];
  /** The lines that continue the first problem. */
  details: string[];
  cause: string[];
  timelineHeading: string[];
  events: TimelineEvent[];
  /** The notes without a label. */
  facts: string[];
  /** The uncaught errors that only the repeat has shown. */
  uncaught: string[];
  /** Returns the quoted source that fits into the given room. */
  source(room: SourceRoom): string[];
  advice: string[];
  /** The lines that only `--verbose` adds. */
  extras: string[];
  /**
   * The notes on what the source lines can't show, or on why there are none.
   */
  caveats: string[];
  /**
   * Returns the lines that close the story.
   *
   * @param layout.isFolded Whether events or functions are left out.
   */
  remarks(layout: { isFolded: boolean }): string[];
}

/** Renders all parts of a run's story. */
export function renderParts(
  run: Diagnosed,
  sources: Sources,
  style: Style,
): Parts {
  const story = style.isShared
    ? withoutForeignCode(run.diagnosis.story, sources)
    : run.diagnosis.story;
  // A complete story says all in its notes, so it needs no details, timeline or
  // remarks.
  const { isComplete, title, size } = story;
  const notes = chooseNotes(story, style);
  const renderNotes = (chosen: readonly Note[]) =>
    chosen.flatMap((note) => noteRows(note, style));
  const wrap = (sentences: readonly string[]) =>
    sentences.flatMap((sentence) => sentenceRows(sentence, style));
  return {
    repeat: wrap(story.aboutRepeat),
    details: isComplete ? [] : detailRows(story, style),
    cause: renderNotes(notes.cause),
    timelineHeading: title ? [`${title}: ${size}`] : [],
    events: isComplete ? [] : buildTimeline(story),
    facts: renderNotes(notes.facts),
    uncaught: renderNotes(notes.uncaught),
    source: (room) => sourceRows(story, sources, room, style),
    advice: renderNotes(notes.advice),
    extras: style.isVerbose ? extraRows(story) : [],
    caveats: wrap(terminalLines(story.caveats)),
    remarks(layout) {
      if (isComplete) return [];
      const flags = describeFlags(run, layout, style);
      return wrap([...flags, ...terminalLines(story.remarks)]);
    },
  };
}

/** Returns the lines of those notes that are not only for a report. */
export function terminalLines(notes: readonly Note[]): string[] {
  return statementLines(notes.filter(({ only }) => only !== "report"));
}

function detailRows({ problems }: Story, style: Style): string[] {
  const others = style.isVerbose ? problems.others : [];
  return [
    ...problems.details.map(indent),
    ...contrastRows(problems.contrast, style),
    ...others.map(indent),
  ];
}

function extraRows({ extras, run }: Story): string[] {
  const needsHeading = run === "repeat" && extras.length > 0;
  return needsHeading ? ["In the first run:", ...extras] : [...extras];
}

function noteRows(note: Note, style: Style): string[] {
  const { label, text, rows = [], evidence = [] } = note;
  const sentence = text
    ? sentenceRows(noteText(note, style.sameErrorAs), style)
    : [];
  const painted = sentence.map((row, i) =>
    i === 0 ? paintLabel(row, label, style) : row
  );
  return [...painted, ...rows.map(indent), ...evidence];
}

/** Colours the label with which a row starts, such as "Cause:". */
function paintLabel(row: string, label: Note["label"], style: Style): string {
  if (!label) return row;
  const prefix = `${label}:`;
  const tone = LABEL_TONES[label] ?? "unknown";
  return style.paint(prefix, tone) + row.slice(prefix.length);
}

function indent(line: string): string {
  return `  ${line}`;
}

/** Returns a line that says what `--verbose` and `--no-fail-fast` would add, if anything. */
function describeFlags(
  run: Diagnosed,
  { isFolded }: { isFolded: boolean },
  { isVerbose }: Style,
): string[] {
  const { isSearch, problems: { count } } = run.diagnosis.story;
  const leftOut: string[] = [];
  if (isFolded) leftOut.push("what did not fit");
  if (isSearch) leftOut.push("the whole run with the nodes' logs");
  if (count > 0) leftOut.push(`${plural(count, "other kind")} of problem`);

  const sentences: string[] = [];
  if (!isVerbose && leftOut.length > 0) {
    sentences.push(`--verbose shows ${leftOut.join(", and ")}.`);
  }
  if (run.stoppedEarly && !run.failure) sentences.push(STOPPED_EARLY);
  return sentences.length > 0 ? [sentences.join(" ")] : [];
}
