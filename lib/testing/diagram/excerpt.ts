/** Selects the part of a trace that a diagram shows. */
import type { KnownEvent } from "../trace/known_event.ts";
import type { Lanes } from "./lanes.ts";

/** A range of a trace's events, and the messages to draw. */
export interface Excerpt {
  /** The index of the first event; `Infinity` if there is none. */
  firstIndex: number;
  /** The index of the last event; -1 if there is none. */
  lastIndex: number;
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
  const excerpt: Excerpt = {
    firstIndex: Infinity,
    lastIndex: -1,
    messageNumbers: new Set(),
  };
  function include(index: number): void {
    excerpt.firstIndex = Math.min(excerpt.firstIndex, index);
    excerpt.lastIndex = Math.max(excerpt.lastIndex, index);
  }

  const ends = findMessageEnds(events);
  for (const [index, event] of events.entries()) {
    if (event.t > toMs) continue;
    if (event.t >= fromMs) include(index);
    if (event.e !== "send") continue;
    if (!lanes.has(event.src) || !lanes.has(event.dest)) continue;
    const end = ends.get(event.m);
    if (end && end.atMs < fromMs) continue;
    excerpt.messageNumbers.add(event.m);
    include(index);
    if (end) include(end.index);
  }
  return excerpt;
}

/** The event at which the last copy of a message arrived or was lost. */
interface MessageEnd {
  index: number;
  atMs: number;
}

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
