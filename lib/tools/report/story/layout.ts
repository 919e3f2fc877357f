/**
 * Divides the rows of a terminal among the parts of a run's story. The story is
 * everything below the verdict's opening lines: the cause, the timeline, the
 * quoted source and the advice.
 */
import { stripVTControlCharacters } from "node:util";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import { statementLines } from "../../diagnosis/words/note.ts";
import type { Sources } from "../../source/sources.ts";
import { essentialEvents, reservedRows } from "../evidence/timeline.ts";
import { firstLines, shortTimeline } from "./fit.ts";
import { listOpeningLines } from "./opening.ts";
import { type Parts, renderParts, terminalLines } from "./parts.ts";
import { rowsOf, SCREEN, sentenceRows, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";

/** Placeholders for `Details:` and the next step, if they are not known yet. */
const USUAL_END = ["", ""];
/**
 * One part may take the share `most` of a small screen, but always gets
 * `leastRows`, which fit a whole sentence.
 */
const PART_SHARE = { most: 0.4, leastRows: 4 };
/** The largest number of rows of source, which `--verbose` shows. */
const MAX_SOURCE_ROWS = 200;

/** The parts whose length depends on the room. */
interface Evidence {
  timeline: readonly string[];
  source: readonly string[];
  /** Whether events or functions are left out. */
  isFolded: boolean;
}

/** Lays out a story. Only the timeline and the source are shortened to fit the screen. */
export function layOutStory(
  run: Diagnosed,
  sources: Sources,
  style: Style,
): string[] {
  const { story } = run.diagnosis;
  if (hasOnlyCaveats(story)) return terminalLines(story.caveats);
  const parts = renderParts(run, sources, style);
  return joinParts(parts, fitEvidence(run, parts, style));
}

function hasOnlyCaveats({ isComplete, hasLookedForLines }: Story): boolean {
  return isComplete && !hasLookedForLines;
}

/**
 * Chooses the timeline and the source that fit on the screen together. If both
 * don't fit, the timeline is shortened first.
 */
function fitEvidence(run: Diagnosed, parts: Parts, style: Style): Evidence {
  const { below = USUAL_END, rows: height = 0 } = style;
  const opening = statementLines(listOpeningLines(run));
  const roomForSource = (evidence: Omit<Evidence, "source">) => {
    // The one row of this empty source is left for the shell's prompt.
    const lines = joinParts(parts, { ...evidence, source: [""] });
    const usedRows = rowsOf([...opening, ...lines, ...below], style);
    return Math.max(SCREEN.rows, height) - usedRows;
  };

  const whole = {
    timeline: timelineRows(parts.events, style),
    isFolded: false,
  };
  const needed = parts.source({ room: MAX_SOURCE_ROWS, isTight: true }).length;
  const room = style.isVerbose ? MAX_SOURCE_ROWS : roomForSource(whole);
  if (needed <= room || needed === 0) {
    return { ...whole, source: parts.source({ room }) };
  }

  // The essential lines of the functions matter more than most of the timeline.
  const excess = needed - roomForSource({ ...whole, isFolded: true });
  const leastRows = countEssentialRows(parts, style) +
    reservedRows(parts.events, run.diagnosis.story);
  const rows = Math.max(leastRows, whole.timeline.length - excess);
  const folded = {
    timeline: shortTimeline(parts.events, rows, style, { countsRest: false }),
    isFolded: true,
  };
  return { ...folded, source: parts.source({ room: roomForSource(folded) }) };
}

function joinParts(
  parts: Parts,
  { timeline, source, isFolded }: Evidence,
): string[] {
  return [
    ...spaced([parts.repeat]),
    ...parts.details,
    ...spaced([
      parts.cause,
      [...parts.timelineHeading, ...timeline],
      parts.facts,
      parts.uncaught,
      source,
      parts.advice,
      parts.extras,
    ]),
    "",
    ...parts.caveats,
    ...parts.remarks({ isFolded }),
  ];
}

/**
 * Lays out as much of a story as fits into `rows`. The parts take their rows in
 * the order of their importance.
 */
export function layOutWithin(
  run: Diagnosed,
  sources: Sources,
  rows: number,
  style: Style,
): string[] {
  const { story } = run.diagnosis;
  if (hasOnlyCaveats(story)) {
    return [...firstLines(terminalLines(story.caveats), rows, style)];
  }
  const parts = renderParts(run, sources, style);
  const share = Math.max(
    PART_SHARE.leastRows,
    Math.floor(rows * PART_SHARE.most),
  );
  let rowsLeft = rows;
  // Takes up to `most` of the remaining rows for a part.
  const take = (lines: readonly string[], most = rowsLeft) => {
    const limit = Math.min(most, rowsLeft);
    const taken = firstLines(wrapLongLines(lines, style), limit, style);
    rowsLeft -= rowsOf(taken, style);
    return taken;
  };

  // Without this sentence, the other parts would seem to describe the first run.
  const repeat = take(parts.repeat, share);
  if (repeat.length === 0 && parts.repeat.length > 0) return [];
  const keptForTimeline = Math.min(rowsLeft, countEssentialRows(parts, style));
  rowsLeft -= keptForTimeline;
  const source = take(parts.source({ room: Math.min(share, rowsLeft) }));
  const caveats = take(parts.caveats, share);
  const cause = take(parts.cause, share);
  const advice = take(parts.advice, share);
  const uncaught = take(parts.uncaught, share);
  const details = take(parts.details, share);
  const facts = take(parts.facts, share);
  rowsLeft += keptForTimeline;
  const timeline = take(shortTimeline(parts.events, rowsLeft, style));
  const end = [...caveats, ...take(parts.remarks({ isFolded: false }))];

  const below = [cause, timeline, facts, uncaught, source, advice, end];
  const blanks = [repeat, ...below].filter((part) => part.length > 0).length;
  return blanks <= rowsLeft
    ? [...spaced([repeat]), ...details, ...spaced(below)]
    : [repeat, details, ...below].flat();
}

function countEssentialRows({ events }: Parts, style: Style): number {
  return timelineRows(essentialEvents(events), style).length;
}

/**
 * Splits the lines that the terminal would wrap, so that they can be cut. Split
 * lines lose their colours.
 */
function wrapLongLines(lines: readonly string[], style: Style): string[] {
  return lines.flatMap((line) =>
    rowsOf([line], style) > 1
      ? sentenceRows(stripVTControlCharacters(line), style)
      : line
  );
}

/** Puts a blank line before each part that isn't empty. */
function spaced(parts: readonly (readonly string[])[]): string[] {
  return parts.flatMap((part) => part.length > 0 ? ["", ...part] : []);
}
