/**
 * Shortens the parts of a verdict to a number of rows, so that its headline
 * doesn't scroll off a small screen.
 */
import { plural } from "../../../util/plural.ts";
import { essentialEvents, shorterTimelines } from "../evidence/timeline.ts";
import type { TimelineEvent } from "./events.ts";
import { rowsOf, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";

/**
 * Returns the first lines that fit into `rows`, and a row that counts the
 * others.
 */
export function firstLines(
  lines: readonly string[],
  rows: number,
  style: Style,
): readonly string[] {
  if (rowsOf(lines, style) <= rows) return lines;
  let count = 0;
  while (rowsOf(lines.slice(0, count + 1), style) < rows) count++;
  if (count === 0) return [];
  return [
    ...lines.slice(0, count),
    gapRow(lines.length - count, "line", style),
  ];
}

/**
 * Returns as much of a timeline as fits into `rows`, or nothing if its
 * essential events don't.
 *
 * @param options.countsRest Whether a last row counts the events that are left
 * out.
 */
export function shortTimeline(
  events: readonly TimelineEvent[],
  rows: number,
  style: Style,
  { countsRest = true }: { countsRest?: boolean } = {},
): string[] {
  const fits = (lines: readonly string[]) => rowsOf(lines, style) <= rows;
  const leastCount = essentialEvents(events).length;
  for (const kept of shorterTimelines(events)) {
    const lines = timelineRows(kept, style);
    const leftOut = events.length - kept.length;
    const counted = countsRest && leftOut > 0
      ? [...lines, gapRow(leftOut, "event", style)]
      : lines;
    if (fits(counted)) return counted;
    // The essential events matter more than the count of the others.
    if (kept.length === leastCount && fits(lines)) return lines;
  }
  return [];
}

function gapRow(count: number, noun: string, { paint }: Style): string {
  return paint(`    … ${plural(count, `more ${noun}`)}`, "soft");
}
