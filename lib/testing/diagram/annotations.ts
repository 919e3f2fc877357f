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

/** Captions, keyed by the x coordinate of their lane. */
type LaneCaptions = Map<number, string>;

/** A row of per-lane captions, such as the role of each node. */
export interface Note {
  y: number;
  texts: LaneCaptions;
}

/** Returns the banners inside the drawn time span. */
export function layOutBanners(rows: readonly Row[]): Banner[] {
  const banners: Banner[] = [];
  function addIfVisible({ y, part }: Row, text: string, colour: string): void {
    if (part === "inside") banners.push({ y, text, colour });
  }

  // Faults are tracked in all rows, because a visible end may have a hidden start.
  const activeFaults = new Map<number, FaultEvent>();
  for (const row of rows) {
    const { event } = row;
    if (event.e === "violation") {
      addIfVisible(row, formatBanner(event), FAILED_COLOUR);
    } else if (event.e === "fault") {
      activeFaults.set(event.fault, event);
      addIfVisible(row, formatBanner(event), FAULT_COLOUR);
    } else if (event.e === "heal") {
      const fault = activeFaults.get(event.fault);
      if (fault === undefined) continue;
      activeFaults.delete(event.fault);
      const text = describeFaultEnd(fault, [...activeFaults.values()]);
      addIfVisible(row, `${event.t} ms: ${text}`, HEAL_COLOUR);
    }
  }
  return banners;
}

/**
 * Says that a fault ends. Mentions an overlapping fault of the same kind and
 * node, because the effect then continues.
 */
function describeFaultEnd(
  ended: FaultEvent,
  stillActive: readonly FaultEvent[],
): string {
  const hasOverlap = stillActive.some((other) =>
    other.kind === ended.kind && other.node === ended.node
  );
  const { kind } = ended;
  return hasOverlap ? `${kind} ends, another goes on` : `${kind} ends`;
}

/**
 * Returns the notes inside the drawn time span. Earlier notes are merged into
 * one extra note at the top, which shows the latest caption of each lane.
 */
export function layOutNotes(rows: readonly Row[], lanes: Lanes): Note[] {
  const notes: Note[] = [];
  const topNote: Note = { y: LINE_HEIGHT, texts: new Map() };
  for (const { event, y, part } of rows) {
    if (event.e !== "note" || part === "after") continue;
    const texts = placeCaptions(event.texts, lanes);
    if (part === "inside") {
      notes.push({ y, texts });
    } else {
      for (const [x, text] of texts) topNote.texts.set(x, text);
    }
  }
  return [...notes, topNote].filter(({ texts }) => texts.size > 0);
}

/** Keys captions by their lane's x coordinate, and drops any without a lane. */
function placeCaptions(
  captionsById: Readonly<Record<string, string>>,
  lanes: Lanes,
): LaneCaptions {
  const captionsByX = new Map<number, string>();
  for (const [id, caption] of Object.entries(captionsById)) {
    const x = lanes.get(id);
    if (x !== undefined) captionsByX.set(x, caption);
  }
  return captionsByX;
}
