/** Shortens a story, so that its first line stays on a small screen. */
import { plural } from "../../../util/plural.ts";
import type { TimelineEvent } from "./events.ts";
import { rowsOf, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";

/** Returns the first lines that fit some rows, and counts the others. */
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

/** Returns as much of a timeline as fits some rows. Marked events stay longest, and then those just before them. */
export function shortTimeline(
  events: readonly TimelineEvent[],
  rows: number,
  style: Style,
): string[] {
  const isMarked = ({ isBlamed, remark }: TimelineEvent) =>
    isBlamed || !!remark;
  const distanceOf = (event: TimelineEvent) => {
    const next = events.slice(events.indexOf(event)).findIndex(isMarked);
    return event.isBlamed ? -1 : next === -1 ? events.length : next;
  };
  const kept = events.toSorted((a, b) => distanceOf(a) - distanceOf(b));
  for (; kept.length > 0; kept.pop()) {
    const lines = timelineRows(
      events.filter((one) => kept.includes(one)),
      style,
    );
    const more = events.length - kept.length;
    if (more > 0) lines.push(gapRow(more, "event", style));
    if (rowsOf(lines, style) <= rows) return lines;
  }
  return [];
}

function gapRow(count: number, noun: string, { paint }: Style): string {
  return paint(`    … ${plural(count, `more ${noun}`)}`, "soft");
}
