/**
 * Lays out a diagram's annotations: full-width banners, and notes on individual
 * lanes (the vertical lines of the participants).
 */
import type { FaultEvent } from "../trace/known_event.ts";
import { formatBanner } from "./banner_text.ts";
import type { Lanes } from "./lanes.ts";
import { FAILED_COLOUR } from "./message_colours.ts";
import { LINE_HEIGHT } from "./metrics.ts";
import type { Row } from "./rows.ts";

const FAULT_COLOUR = "#7a4b00";
const HEAL_COLOUR = "#5f6368";

/** Announces the start or the end of a fault, or a failed check. */
export interface Banner {
  y: number;
  text: string;
  colour: string;
}

/** A row of per-lane captions, such as the role of each node. */
export interface Note {
  y: number;
  /** The captions, keyed by the x coordinate of their lane. */
  texts: Map<number, string>;
}

/** Returns the banners inside the drawn time span. */
export function layOutBanners(rows: readonly Row[]): Banner[] {
  const banners: Banner[] = [];
  function add({ y, part }: Row, text: string, colour: string): void {
    if (part === "inside") banners.push({ y, text, colour });
  }

  const activeFaults = new Map<number, FaultEvent>();
  for (const row of rows) {
    const { event } = row;
    if (event.e === "violation") {
      add(row, formatBanner(event), FAILED_COLOUR);
    } else if (event.e === "fault") {
      activeFaults.set(event.fault, event);
      add(row, formatBanner(event), FAULT_COLOUR);
    } else if (event.e === "heal") {
      const fault = activeFaults.get(event.fault);
      if (fault === undefined) continue;
      activeFaults.delete(event.fault);
      const text = describeFaultEnd(fault, [...activeFaults.values()]);
      add(row, `${event.t} ms: ${text}`, HEAL_COLOUR);
    }
  }
  return banners;
}

function describeFaultEnd(
  { kind, node }: FaultEvent,
  stillActive: readonly FaultEvent[],
): string {
  const hasOverlap = stillActive.some((other) =>
    other.kind === kind && other.node === node
  );
  return hasOverlap ? `${kind} ends, another goes on` : `${kind} ends`;
}

/**
 * Returns the notes inside the drawn time span. Earlier notes are merged into
 * one extra note at the top, which shows the latest caption of each lane.
 */
export function layOutNotes(rows: readonly Row[], lanes: Lanes): Note[] {
  const notes: Note[] = [];
  const top: Note = { y: LINE_HEIGHT, texts: new Map() };
  for (const { event, y, part } of rows) {
    if (event.e !== "note" || part === "after") continue;
    const note: Note = part === "before" ? top : { y, texts: new Map() };
    for (const [id, text] of Object.entries(event.texts)) {
      const x = lanes.get(id);
      if (x !== undefined) note.texts.set(x, text);
    }
    if (note !== top) notes.push(note);
  }
  return [...notes, top].filter(({ texts }) => texts.size > 0);
}
