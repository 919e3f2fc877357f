/**
 * Lays out a story within a strict limit on its rows. Unlike `layOutStory`, it
 * may shorten or drop any part.
 */
import { stripVTControlCharacters } from "node:util";
import type { Diagnosed } from "../../diagnosis/diagnose.ts";
import type { Sources } from "../../source/sources.ts";
import { firstLines, shortTimeline } from "./fit.ts";
import { countEssentialRows, hasOnlyCaveats, spaced } from "./layout.ts";
import { type Parts, renderParts, terminalLines } from "./parts.ts";
import { rowsOf, sentenceRows, type Style } from "./style.ts";

/**
 * One part may take the share `most` of a small screen, but always gets
 * `leastRows`, which fit a whole sentence.
 */
const PART_SHARE = { most: 0.4, leastRows: 4 };

/** The lines of each part that fit. */
type FittedParts = Record<
  | "repeat"
  | "details"
  | "cause"
  | "timeline"
  | "facts"
  | "uncaught"
  | "source"
  | "advice"
  | "caveats"
  | "remarks",
  readonly string[]
>;

/** Lays out as much of a story as fits into `rows`. */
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
  const fitted = allotRows(parts, rows, style);
  // Without this sentence, the other parts would seem to describe the first run.
  const lacksRepeat = fitted.repeat.length === 0 && parts.repeat.length > 0;
  return lacksRepeat ? [] : joinFitted(fitted, rows, style);
}

/** Lets the parts take their rows in the order of their importance. */
function allotRows(parts: Parts, rows: number, style: Style): FittedParts {
  const share = Math.max(
    PART_SHARE.leastRows,
    Math.floor(rows * PART_SHARE.most),
  );
  let rowsLeft = rows;
  const take = (lines: readonly string[], most: number) => {
    const taken = firstLines(wrapLongLines(lines, style), most, style);
    rowsLeft -= rowsOf(taken, style);
    return taken;
  };

  const repeat = take(parts.repeat, Math.min(share, rowsLeft));

  // The next parts must leave room for the essential events.
  const keptForTimeline = Math.min(rowsLeft, countEssentialRows(parts, style));
  const freeRows = () => rowsLeft - keptForTimeline;
  const nextShare = () => Math.min(share, freeRows());
  const source = take(parts.source({ room: nextShare() }), freeRows());
  const caveats = take(parts.caveats, nextShare());
  const cause = take(parts.cause, nextShare());
  const advice = take(parts.advice, nextShare());
  const uncaught = take(parts.uncaught, nextShare());
  const details = take(parts.details, nextShare());
  const facts = take(parts.facts, nextShare());

  const timeline = take(shortTimeline(parts.events, rowsLeft, style), rowsLeft);
  const remarks = take(parts.remarks({ isFolded: false }), rowsLeft);
  return {
    repeat,
    details,
    cause,
    timeline,
    facts,
    uncaught,
    source,
    advice,
    caveats,
    remarks,
  };
}

/** Joins the parts in their order on the screen, with blank lines if all of those fit. */
function joinFitted(fitted: FittedParts, rows: number, style: Style): string[] {
  const { repeat, details } = fitted;
  const paragraphs = [
    fitted.cause,
    fitted.timeline,
    fitted.facts,
    fitted.uncaught,
    fitted.source,
    fitted.advice,
    [...fitted.caveats, ...fitted.remarks],
  ];
  const withBlanks = [...spaced([repeat]), ...details, ...spaced(paragraphs)];
  if (rowsOf(withBlanks, style) <= rows) return withBlanks;
  return [repeat, details, ...paragraphs].flat();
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
