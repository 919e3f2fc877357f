/**
 * Lays out the story of a run for the terminal. The story is everything below
 * the verdict's opening lines. Details come first, and the conclusion comes last,
 * so that it stays on a screen of any height.
 */
import { plural } from "../../../util/plural.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import {
  atVerbosity,
  type Note,
  noteText,
  statementLines,
} from "../../diagnosis/words/note.ts";
import type { Sources } from "../../source/sources.ts";
import { chooseNotes } from "../evidence/notes.ts";
import { withoutForeignCode } from "../evidence/shareable.ts";
import type { Tone } from "../terminal/verdict_colour.ts";
import { contrastRows } from "./contrast_rows.ts";
import { buildTimeline } from "./events.ts";
import { sourceRows } from "./source_rows.ts";
import { sentenceRows, spaced, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";

const STOPPED_EARLY =
  "The test stopped early: --no-fail-fast runs it to the end.";

const LABEL_TONES: Readonly<Partial<Record<NonNullable<Note["label"]>, Tone>>> =
  { Cause: "invalid", Fix: "valid" };

/** Returns the rows of a story. Blank rows separate its parts. */
export function layOutStory(
  run: Diagnosed,
  sources: Sources,
  style: Style,
): string[] {
  const story = style.isShared
    ? withoutForeignCode(run.diagnosis.story, sources)
    : run.diagnosis.story;
  const caveats = terminalLines(story.caveats, style);
  if (story.isComplete && !story.hasLookedForLines) return caveats;

  const notes = chooseNotes(story, style);
  const renderNotes = (chosen: readonly Note[]) =>
    chosen.flatMap((note) => noteRows(note, style));
  const wrap = (sentences: readonly string[]) =>
    sentences.flatMap((sentence) => sentenceRows(sentence, style));
  const source = sourceRows(story, sources, style);
  // The opening of a complete story has said everything but the source lines.
  if (story.isComplete) {
    const parts = spaced([renderNotes(notes.uncaught), source]);
    return [...parts, "", ...wrap(caveats)];
  }

  const remarks = terminalLines(story.remarks, style);
  return [
    ...spaced([
      style.isVerbose ? extraRows(story) : [],
      source,
      wrap(caveats),
      renderNotes([...notes.facts, ...notes.uncaught]),
      [...wrap(story.aboutRepeat), ...eventRows(story, style)],
      [...problemRows(story, style), ...renderNotes(notes.conclusion)],
    ]),
    "",
    ...wrap([...remarks, ...describeFlags(run, style)]),
  ];
}

/** Returns the lines of those notes that the terminal shows. */
function terminalLines(notes: readonly Note[], { isVerbose }: Style): string[] {
  const shown = notes.filter(({ only }) => only !== "report");
  return statementLines(atVerbosity(shown, isVerbose));
}

function extraRows({ extras, run }: Story): string[] {
  const needsHeading = run === "repeat" && extras.length > 0;
  return needsHeading ? ["In the first run:", ...extras] : [...extras];
}

/** Returns the timeline, below its heading if it has one. */
function eventRows(story: Story, style: Style): string[] {
  const { title, size } = story;
  const rows = timelineRows(buildTimeline(story), style);
  return title ? [`${title}: ${size}`, ...rows] : rows;
}

/** Returns the rows that continue the first problem, such as "expected" and "found". */
function problemRows({ problems }: Story, style: Style): string[] {
  const others = style.isVerbose ? problems.others : [];
  return [
    ...problems.details.map(indent),
    ...contrastRows(problems.contrast, style),
    ...others.map(indent),
  ];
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
function describeFlags(run: Diagnosed, { isVerbose }: Style): string[] {
  const { isSearch, problems: { count } } = run.diagnosis.story;
  const leftOut: string[] = [];
  if (isSearch) leftOut.push("the whole run with the nodes' logs");
  if (count > 0) leftOut.push(`${plural(count, "other kind")} of problem`);

  const sentences: string[] = [];
  if (!isVerbose && leftOut.length > 0) {
    sentences.push(`--verbose shows ${leftOut.join(", and ")}.`);
  }
  if (run.stoppedEarly && !run.failure) sentences.push(STOPPED_EARLY);
  return sentences.length > 0 ? [sentences.join(" ")] : [];
}
