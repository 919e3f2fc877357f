/** Shortens a story, so that its first line stays on a small screen. */
import { plural } from "../../../util/plural.ts";
import type { TimelineEvent } from "./events.ts";
import { rowsOf, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { Story } from "../../diagnosis/story/story.ts";

/** The rows that a timeline keeps, however long the functions are. In a shrunken run, nearly all events matter. */
export const LEAST_TIMELINE = { shrunken: 8, blamed: 4, other: 3 };

export function leastRowsOf(
  events: readonly TimelineEvent[],
  { title, problems }: Story,
): number {
  if (title) return LEAST_TIMELINE.shrunken;
  const internal = events.filter(({ ends, hasClient }) => ends && !hasClient);
  if (internal.some(({ isBlamed }) => isBlamed)) return LEAST_TIMELINE.blamed;
  // The rows "expected" and "found" already tell what the clients saw.
  return problems.contrast && internal.length === 0 ? 0 : LEAST_TIMELINE.other;
}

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

/**
 * Returns as much of a timeline as fits some rows. The nodes' own messages stay longest, as other
 * rows describe the wrong reply. Of those, the blamed ones come first, and then those just before them.
 *
 * @param countsRest Whether a last row counts the events that are left out.
 */
export function shortTimeline(
  events: readonly TimelineEvent[],
  rows: number,
  style: Style,
  countsRest = true,
): string[] {
  const blamed = events.findIndex(({ isBlamed }) => isBlamed);
  const anchor = blamed === -1 ? events.length : blamed;
  const distanceOf = (event: TimelineEvent) =>
    (anchor - events.indexOf(event) + events.length) % events.length;
  const ranked = events.toSorted((a, b) =>
    rankOf(a) - rankOf(b) || distanceOf(a) - distanceOf(b)
  );
  // A second message of one type on one link says less than any other of the nodes' own.
  const alike = groupBy(
    ranked.filter((event) => rankOf(event) < 2),
    ({ ends, text }) => ends + text.split(" ")[0]!,
  );
  const kept = [
    ...new Set([...[...alike.values()].map(([first]) => first!), ...ranked]),
  ];
  for (; kept.length > 0; kept.pop()) {
    const lines = timelineRows(
      events.filter((one) => kept.includes(one)),
      style,
    );
    const more = events.length - kept.length;
    if (more > 0 && countsRest) lines.push(gapRow(more, "event", style));
    if (rowsOf(lines, style) <= rows) return lines;
  }
  return [];
}

function rankOf({ isBlamed, hasClient, origin }: TimelineEvent): number {
  if (!hasClient) return isBlamed ? 0 : 1;
  if (isBlamed) return 2;
  const isRequest = typeof origin === "string";
  return isRequest ? 3 : 4;
}

function gapRow(count: number, noun: string, { paint }: Style): string {
  return paint(`    … ${plural(count, `more ${noun}`)}`, "soft");
}
