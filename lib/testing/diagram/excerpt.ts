/** Selects the part of a trace that a diagram shows. */
import type { KnownEvent } from "../trace/known_event.ts";
import type { Lanes } from "./lanes.ts";

/** An inclusive range of indices into a trace's events. */
interface EventRange {
  firstIndex: number;
  lastIndex: number;
}

/** A range of a trace's events, and the messages to draw. */
export interface Excerpt {
  /** The selected events, or `undefined` if there are none. */
  range: EventRange | undefined;
  /** The message numbers (`m`) of the messages to draw. */
  messageNumbers: Set<number>;
}

/**
 * Selects the events from `fromMs` to `toMs`, and the messages in flight during
 * that span whose sender and receiver both have a lane. The range of events is
 * extended to include each selected message's send and its arrival or loss.
 */
export function selectExcerpt(
  events: readonly KnownEvent[],
  lanes: Lanes,
  { fromMs, toMs }: { fromMs: number; toMs: number },
): Excerpt {
  const messageNumbers = new Set<number>();
  let range: EventRange | undefined;
  function extendRangeTo(index: number): void {
    range ??= { firstIndex: index, lastIndex: index };
    range.firstIndex = Math.min(range.firstIndex, index);
    range.lastIndex = Math.max(range.lastIndex, index);
  }

  const ends = findMessageEnds(events);
  for (const [index, event] of events.entries()) {
    if (event.t > toMs) continue;
    if (event.t >= fromMs) extendRangeTo(index);
    if (event.e !== "send") continue;
    if (!lanes.has(event.src) || !lanes.has(event.dest)) continue;
    const end = ends.get(event.m);
    const endedBeforeSpan = end !== undefined && end.atMs < fromMs;
    if (endedBeforeSpan) continue;
    messageNumbers.add(event.m);
    extendRangeTo(index);
    if (end) extendRangeTo(end.index);
  }
  return { range, messageNumbers };
}

/** The event at which the last copy of a message arrived or was lost. */
interface MessageEnd {
  index: number;
  atMs: number;
}

/** Returns the ends by message number. A later copy replaces an earlier one. */
function findMessageEnds(
  events: readonly KnownEvent[],
): Map<number, MessageEnd> {
  const ends = new Map<number, MessageEnd>();
  for (const [index, event] of events.entries()) {
    if (event.e === "recv" || event.e === "lost") {
      ends.set(event.m, { index, atMs: event.t });
    }
  }
  return ends;
}
