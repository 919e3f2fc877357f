/** Shortens a story, so that its first line stays on a small screen. */
import { plural } from "../../../util/plural.ts";
import type { TimelineEvent } from "./events.ts";
import { rowsOf, type Style } from "./style.ts";
import { timelineRows } from "./timeline_rows.ts";
import { groupBy } from "../../../util/group_by.ts";
import type { Story } from "../../diagnosis/story/story.ts";

/**
 * The rows that a timeline keeps beside its essential ones, however
 * long the functions are. In a shrunken run, nearly all events matter.
 */
const LEAST_TIMELINE = { shrunken: 6, blamed: 3, other: 2 };

export function leastRowsOf(
  events: readonly TimelineEvent[],
  story: Story,
  style: Style,
): number {
  return essentialRows(events, style).length + furtherRows(events, story);
}

export function essentialRows(
  events: readonly TimelineEvent[],
  style: Style,
): string[] {
  return timelineRows(events.filter(({ isEssential }) => isEssential), style);
}

function furtherRows(
  events: readonly TimelineEvent[],
  { title, problems }: Story,
): number {
  if (title) return LEAST_TIMELINE.shrunken;
  const internal = events.filter(({ ends, hasClient }) => ends && !hasClient);
  if (internal.some(({ isBlamed }) => isBlamed)) return LEAST_TIMELINE.blamed;
  // The rows "expected" and "found" already tell what the other clients saw.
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
 * Returns as much of a timeline as fits some rows, or nothing if its essential events don't.
 * The blamed messages come next, and then the nodes' own messages just before them.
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
  // A second message of one type, link and line says less than any other of the nodes' own.
  const alike = groupBy(
    ranked.filter((event) => rankOf(event) < 2),
    ({ ends, text, origin }) => {
      const line = typeof origin === "object" ? origin.line : undefined;
      return `${ends} ${text.split(" ")[0]} ${line}`;
    },
  );
  const essential = events.filter(({ isEssential }) => isEssential);
  const firsts = [...alike.values()].flatMap((group) => group.slice(0, 1));
  const kept = [...new Set([...essential, ...firsts, ...ranked])];
  for (; kept.length >= essential.length; kept.pop()) {
    // Calls that may serve other requests would only mislead.
    if (kept.every(({ isUnowned, isBlamed }) => isUnowned && !isBlamed)) break;
    const lines = timelineRows(
      events.filter((one) => kept.includes(one)),
      style,
    );
    const more = events.length - kept.length;
    const gap = more > 0 && countsRest ? [gapRow(more, "event", style)] : [];
    if (rowsOf([...lines, ...gap], style) <= rows) return [...lines, ...gap];
    const isLeast = kept.length === essential.length;
    if (isLeast && rowsOf(lines, style) <= rows) return lines;
  }
  return [];
}

function rankOf({ isBlamed, hasClient, origin }: TimelineEvent): number {
  if (isBlamed) return 0;
  if (!hasClient) return 1;
  const isRequest = typeof origin === "string";
  return isRequest ? 2 : 3;
}

function gapRow(count: number, noun: string, { paint }: Style): string {
  return paint(`    … ${plural(count, `more ${noun}`)}`, "soft");
}
