/** Lays a story out for the terminal: its cause, its messages, the source, and the fix. */
import { stripVTControlCharacters } from "node:util";
import {
  type Note,
  noteText,
  statementLines,
} from "../../diagnosis/words/note.ts";
import { endingOf } from "../../diagnosis/analysis/ending.ts";
import { withWarning } from "../../diagnosis/words/ending_words.ts";
import { plural } from "../../../util/plural.ts";
import type { Tone } from "../terminal/verdict_colour.ts";
import { type TimelineEvent, timelineOf } from "./events.ts";
import {
  essentialRows,
  firstLines,
  leastRowsOf,
  shortTimeline,
} from "./fit.ts";
import { sourceRows } from "./source_rows.ts";
import { rowsOf, SCREEN, sentenceRows, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import { openingOf } from "./opening.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import { isForeign } from "../../source/own_source.ts";
import { contrastRows } from "./contrast_rows.ts";

/** Stands for `Details:` and the next step, if they are not known yet. */
const USUAL_END = ["", ""];

/** The share of a small screen that one part may take. It has room for a whole sentence. */
const SHARE = { most: 0.4, leastRows: 4 };

/** The largest number of rows of source. */
const VERBOSE_ROWS = 200;

const WHOLE_RUN = "the whole run with the nodes' logs";
const STOPPED_EARLY =
  "The test stopped early: --no-fail-fast runs it to the end.";

const TONES: Readonly<Partial<Record<NonNullable<Note["label"]>, Tone>>> = {
  Cause: "invalid",
  Fix: "valid",
};

/** Returns a run's whole verdict. */
export function verdictText(run: Diagnosed, style: Style): string[] {
  const [first = "", ...rest] = statementLines(openingOf(run));
  return [
    withWarning(first, endingOf(run)),
    ...rest,
    ...storyLines(run, style),
  ];
}

/** Returns the lines after the opening. Blank lines separate their parts. */
export function storyLines(run: Diagnosed, style: Style): string[] {
  const { story } = run.diagnosis;
  const { isComplete, hasLookedForLines, caveats, title, size } = story;
  if (isComplete && !hasLookedForLines) return terminalLines(caveats);
  const parts = partsOf(run, style);
  const { repeat, details, cause, events, facts, uncaught, advice, extras } =
    parts;
  const heading = title ? [`${title}: ${size}`] : [];
  const laidOut = (
    rows: readonly string[],
    source: readonly string[],
    isFolded: boolean,
  ) => [
    ...spaced([repeat]),
    ...details,
    ...spaced([
      cause,
      [...heading, ...rows],
      facts,
      uncaught,
      source,
      advice,
      extras,
    ]),
    "",
    ...parts.caveats,
    ...parts.remarks(isFolded),
  ];
  const { below = USUAL_END, rows: height = 0 } = style;
  const opening = statementLines(openingOf(run));
  // The row of this empty source is left for the shell's prompt.
  const roomBeside = (rows: readonly string[], isFolded: boolean) =>
    Math.max(SCREEN.rows, height) -
    rowsOf([...opening, ...laidOut(rows, [""], isFolded), ...below], style);
  const whole = timelineRows(events, style);
  const { length: needed } = parts.source(VERBOSE_ROWS, true);
  const room = style.isVerbose ? VERBOSE_ROWS : roomBeside(whole, false);
  if (needed <= room || needed === 0) {
    return laidOut(whole, parts.source(room), false);
  }

  // The essential lines of the functions matter more than most of the timeline.
  const least = leastRowsOf(events, story, style);
  const rest = roomBeside(whole, true) + whole.length - needed;
  const rows = shortTimeline(events, Math.max(least, rest), style, false);
  return laidOut(rows, parts.source(roomBeside(rows, true)), true);
}

/** Returns as much of those lines as fits some rows. The parts take their rows in the order of their importance. */
export function storyWithin(
  run: Diagnosed,
  rows: number,
  style: Style,
): string[] {
  const { isComplete, hasLookedForLines } = run.diagnosis.story;
  if (isComplete && !hasLookedForLines) {
    return [...firstLines(storyLines(run, style), rows, style)];
  }
  const parts = partsOf(run, style);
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
  // Without this sentence, the other parts would seem to describe the first run.
  const repeat = take(parts.repeat, share);
  if (repeat.length === 0 && parts.repeat.length > 0) return [];
  const reserved = Math.min(left, essentialRows(parts.events, style).length);
  left -= reserved;
  const source = take(parts.source(Math.min(share, left)));
  const caveats = take(parts.caveats, share);
  const cause = take(parts.cause, share);
  const advice = take(parts.advice, share);
  const uncaught = take(parts.uncaught, share);
  const details = take(parts.details, share);
  const facts = take(parts.facts, share);
  left += reserved;
  const timeline = take(shortTimeline(parts.events, left, style));
  const end = [...caveats, ...take(parts.remarks(false))];
  const below = [cause, timeline, facts, uncaught, source, advice, end];
  const blanks = [repeat, ...below].filter((part) => part.length > 0).length;
  return blanks <= left
    ? [...spaced([repeat]), ...details, ...spaced(below)]
    : [repeat, details, ...below].flat();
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
  source(room: number, isTight?: boolean): string[];
  advice: string[];
  extras: string[];
  /** The limits of the source lines, or the reason why there are none. */
  caveats: string[];
  /** @param isFolded Whether events or functions are left out. */
  remarks(isFolded: boolean): string[];
}

function partsOf(run: Diagnosed, style: Style): Parts {
  const { story } = run.diagnosis;
  const { isComplete, problems, extras } = story;
  const rowsFor = (notes: readonly Note[]) =>
    notes.flatMap((note) => noteRows(shareable(note, story, style), style));
  const isWanted = ({ isOptional }: Note) => style.isVerbose || !isOptional;
  const uncaught = story.notes.filter(({ kind }) => kind === "repeat-error");
  // A complete opening has the other notes already.
  const notes = isComplete
    ? []
    : story.notes.filter((one) => isWanted(one) && !uncaught.includes(one));
  const labelled = (label: Note["label"]) =>
    rowsFor(notes.filter((one) => one.label === label));
  const sentences = (texts: readonly string[]) =>
    texts.flatMap((text) => sentenceRows(text, style));
  const indented = (lines: readonly string[]) =>
    lines.map((line) => `  ${line}`);
  const cause = labelled("Cause");
  return {
    repeat: sentences(story.aboutRepeat),
    details: isComplete ? [] : [
      ...indented(problems.details),
      ...contrastRows(problems.contrast, style),
      ...indented(style.isVerbose ? problems.others : []),
    ],
    cause: cause.length > 0 ? cause : labelled("Seen"),
    events: isComplete ? [] : timelineOf(story),
    facts: labelled(undefined),
    uncaught: rowsFor(uncaught),
    source: (room, isTight = false) =>
      sourceRows(story, { room, isTight }, style),
    advice: [
      // Beside a proven cause, a fact is only a side note. Each fix follows the note that it belongs to.
      ...rowsFor(
        notes.filter(({ label }) =>
          label === "Fix" || label === "Seen" && cause.length > 0
        ),
      ),
      ...labelled("Hint"),
      ...labelled("Also"),
    ],
    extras: style.isVerbose && extras.length > 0
      ? [...story.run === "repeat" ? ["In the first run:"] : [], ...extras]
      : [],
    caveats: sentences(terminalLines(story.caveats)),
    remarks: (isFolded) =>
      isComplete ? [] : sentences([
        ...extentLines(run, isFolded, style),
        ...terminalLines(story.remarks),
      ]),
  };
}

function terminalLines(notes: readonly Note[]): string[] {
  return statementLines(notes.filter(({ only }) => only !== "report"));
}

/** A note's evidence may quote the same lines as the places of its kind. */
function shareable(note: Note, { places, program }: Story, style: Style): Note {
  const isPrivate = style.isShared &&
    places.some((one) =>
      one.kind === note.kind && one.code && isForeign(one, program)
    );
  return isPrivate ? { ...note, evidence: [] } : note;
}

function noteRows(note: Note, style: Style): string[] {
  const { label, text, rows = [], evidence = [] } = note;
  const sentence = noteText(note, style.sameErrorAs);
  const [first, ...rest] = text ? sentenceRows(sentence, style) : [];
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

/** Says what `--verbose` and `--no-fail-fast` would add. */
function extentLines(
  run: Diagnosed,
  isFolded: boolean,
  { isVerbose }: Style,
): string[] {
  const text = [
    !isVerbose && leftOutText(run.diagnosis.story, isFolded),
    run.stoppedEarly && !run.failure && STOPPED_EARLY,
  ].filter(Boolean).join(" ");
  return text ? [text] : [];
}

function leftOutText(
  { isSearch, problems: { count } }: Story,
  isFolded: boolean,
): string {
  const parts = [
    isFolded && "what did not fit",
    isSearch && WHOLE_RUN,
    count > 0 && `${plural(count, "other kind")} of problem`,
  ].filter(Boolean);
  return parts.length > 0 ? `--verbose shows ${parts.join(", and ")}.` : "";
}
