/**
 * Decides which events a timeline keeps if not all of them fit.
 *
 * The essential events are always kept: the failed request, its reply, and the
 * call that it waited for. A blamed event is one that shows the mistake.
 */
import { groupBy } from "../../../util/group_by.ts";
import type { Story } from "../../diagnosis/story/story.ts";
import type { TimelineEvent } from "../story/events.ts";

/** The kinds of events, by importance. Faults and log lines count as internal. */
const RANKS = { blamed: 0, internal: 1, request: 2, reply: 3 };

/**
 * The number of rows that a timeline keeps for its other events, however long
 * the quoted source is. A run that a search has shrunk gets the most, because
 * nearly all of its events matter.
 */
const RESERVED_ROWS = { shrunken: 6, blamed: 3, other: 2 };

/** Returns the events that a timeline always keeps. */
export function essentialEvents(
  events: readonly TimelineEvent[],
): TimelineEvent[] {
  return events.filter(({ isEssential }) => isEssential);
}

/** Returns the number of rows that the source must leave to the events that aren't essential. */
export function reservedRows(
  events: readonly TimelineEvent[],
  { title, problems }: Pick<Story, "title" | "problems">,
): number {
  // Only the shrunken run of a search has a title.
  if (title) return RESERVED_ROWS.shrunken;
  const internal = events.filter(({ ends, hasClient }) => ends && !hasClient);
  if (internal.some(({ isBlamed }) => isBlamed)) return RESERVED_ROWS.blamed;
  // The rows "expected" and "found" already tell what the other clients saw.
  return problems.contrast && internal.length === 0 ? 0 : RESERVED_ROWS.other;
}

/**
 * Yields ever shorter selections of the events, each in the order of time. It starts
 * with all of them, and drops the least important until only the essential ones are left.
 */
export function* shorterTimelines(
  events: readonly TimelineEvent[],
): Generator<TimelineEvent[]> {
  const ranked = rankEvents(events);
  const leastCount = essentialEvents(events).length;
  for (let count = ranked.length; count >= leastCount; count--) {
    const kept = ranked.slice(0, count);
    // On their own, calls that may serve other requests would only mislead.
    if (kept.every(({ isUnowned, isBlamed }) => isUnowned && !isBlamed)) return;
    const keptSet = new Set(kept);
    yield events.filter((event) => keptSet.has(event));
  }
}

/**
 * Sorts events by importance: first the essential events, and then the others
 * by `RANKS`. Within a rank, the order goes back in time from the first blamed
 * event, or else from the first event.
 */
export function rankEvents(events: readonly TimelineEvent[]): TimelineEvent[] {
  const firstBlamed = events.findIndex(({ isBlamed }) => isBlamed);
  const anchor = firstBlamed === -1 ? 0 : firstBlamed;
  const afterAnchor = anchor + 1;
  // Go back from the anchor to the start, and then from the end to the anchor.
  const ranked = [
    ...events.slice(0, afterAnchor).reverse(),
    ...events.slice(afterAnchor).reverse(),
  ].sort((a, b) => rankOf(a) - rankOf(b));
  // A second message with the same type, link and source line says less than
  // any new message, so the first of each kind moves ahead.
  const alike = groupBy(
    ranked.filter((event) => rankOf(event) <= RANKS.internal),
    likenessKey,
  );
  const novel = [...alike.values()].map(([first]) => first);
  return [...new Set([...essentialEvents(events), ...novel, ...ranked])];
}

function rankOf({ isBlamed, hasClient, origin }: TimelineEvent): number {
  if (isBlamed) return RANKS.blamed;
  if (!hasClient) return RANKS.internal;
  const startsOperation = typeof origin === "string";
  return startsOperation ? RANKS.request : RANKS.reply;
}

function likenessKey({ ends, text, origin }: TimelineEvent): string {
  const [type] = text.split(" ");
  const line = typeof origin === "object" ? origin.line : undefined;
  return `${ends} ${type} ${line}`;
}
