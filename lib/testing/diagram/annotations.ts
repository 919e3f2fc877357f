/**
 * Lays out the texts of a diagram: banners across its whole width, and notes on
 * lanes.
 */
import type { FaultEvent } from "../trace/known_event.ts";
import { announce } from "./banner_text.ts";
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

/** Texts on several lanes at the same height, such as the role of each node. */
export interface Note {
  y: number;
  /** The texts, by the x coordinate of their lane. */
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
      add(row, announce(event), FAILED_COLOUR);
    } else if (event.e === "fault") {
      activeFaults.set(event.fault, event);
      add(row, announce(event), FAULT_COLOUR);
    } else if (event.e === "heal") {
      const fault = activeFaults.get(event.fault);
      if (fault === undefined) continue;
      activeFaults.delete(event.fault);
      const text = describeEnd(fault, [...activeFaults.values()]);
      add(row, `${event.t} ms: ${text}`, HEAL_COLOUR);
    }
  }
  return banners;
}

function describeEnd(
  { kind, node }: FaultEvent,
  stillActive: readonly FaultEvent[],
): string {
  const hasOverlap = stillActive.some((other) =>
    other.kind === kind && other.node === node
  );
  return hasOverlap ? `${kind} ends, another goes on` : `${kind} ends`;
}

/**
 * Returns the notes inside the drawn time span. One more, at the top, has the
 * last text that each lane got before the span.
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
