/**
 * Lays out the timeline of a failure in columns: time, sender and receiver,
 * contents, and origin. The origin is the operation that a message starts, or
 * the source line that sent it.
 *
 * A marker precedes the row: ">" for a blamed event, which shows the mistake,
 * and "?" for an unowned call, which may serve another request.
 */
import { plainText } from "../../util/plain_text.ts";
import { wrap } from "../../../util/wrap.ts";
import { placeNamer } from "../../source/place_namer.ts";
import { formatEventTime } from "../text/event_time.ts";
import type { TimelineEvent } from "./events.ts";
import { type Style, widthOf } from "./style.ts";

/** The text of an event is abridged if it has more rows than this. */
const MAX_ROWS = 3;
/** The width of the column that marks blamed and unowned events. */
const INDENT = 4;
const GAP = "  ";
/** A text gets this many columns even on a narrow terminal. */
const MIN_TEXT_WIDTH = 20;
/**
 * The longest name of a place, such as "main.go:42". If one is longer and all
 * places are in one file, the timeline says only "line 42".
 */
const MAX_PLACE_LENGTH = 18;
const UNOWNED_LEGEND =
  "  ? marks calls that may serve another request of that node.";

/** One row of an event's contents. The two parts have different colours. */
interface Cell {
  text: string;
  remark: string;
}

/** An event with the texts of its columns. */
interface Entry {
  event: TimelineEvent;
  /** The time, or "" if the previous event has the same time. */
  time: string;
  cells: Cell[];
  origin: string;
}

/** The widths of the columns. */
interface Widths {
  time: number;
  ends: number;
  contents: number;
}

/**
 * Returns the rows of a timeline, and a legend for the marker "?" if a row has
 * one.
 */
export function timelineRows(
  events: readonly TimelineEvent[],
  style: Style,
): string[] {
  const times = events.map(({ atMs }) => formatEventTime(atMs));
  const timeWidth = widest(times);
  const endsWidth = widest(events.map(({ ends = "" }) => ends)) + GAP.length;
  const room = widthOf(style) - INDENT - timeWidth - GAP.length;
  const nameOrigin = createOriginNamer(events);
  const entries = events.map((event, i): Entry => {
    const time = formatEventTime(event.atMs);
    const origin = nameOrigin(event);
    const originWidth = origin ? origin.length + GAP.length : 0;
    const width = isMessage(event) ? room - endsWidth - originWidth : room;
    const cells = splitIntoCells(event, Math.max(MIN_TEXT_WIDTH, width));
    const repeatsTime = time === times[i - 1];
    return { event, time: repeatsTime ? "" : time, cells, origin };
  });

  const contents = contentsWidth(entries, room - endsWidth);
  const widths = { time: timeWidth, ends: endsWidth, contents };
  const rows = entries.flatMap((entry) => entryRows(entry, widths, style));
  const needsLegend = events.some(({ isBlamed, isUnowned }) =>
    isUnowned && !isBlamed
  );
  return needsLegend ? [...rows, style.paint(UNOWNED_LEGEND, "soft")] : rows;
}

/** Returns the width to which contents are padded. Origins line up, unless a long text needs their room. */
function contentsWidth(entries: readonly Entry[], room: number): number {
  const withOrigin = entries.filter(({ origin }) => origin);
  const firstCells = withOrigin.flatMap(({ cells }) => cells.slice(0, 1));
  const originWidth = widest(withOrigin.map(({ origin }) => origin));
  return Math.min(
    widest(firstCells.map(({ text, remark }) => text + remark)),
    room - originWidth - GAP.length,
  );
}

function entryRows(entry: Entry, widths: Widths, style: Style): string[] {
  const { event, time, cells, origin } = entry;
  const { paint } = style;
  const endsWidth = isMessage(event) ? widths.ends : 0;
  const start = marker(event, style) +
    paint(time.padStart(widths.time), "soft") + GAP +
    plainText(event.ends ?? "").padEnd(endsWidth);
  const margin = " ".repeat(INDENT + widths.time + GAP.length + endsWidth);
  const originTone = typeof event.origin === "string" ? "soft" : "place";
  return cells.map(({ text, remark }, row) => {
    // Faults and log lines stand out in the colour of an unknown verdict.
    let contents = isMessage(event) ? text : paint(text, "unknown");
    if (remark) contents += paint(remark, "invalid");
    if (row > 0) return margin + contents;
    if (!origin) return start + contents;
    const padding = Math.max(0, widths.contents - text.length - remark.length);
    return start + contents + " ".repeat(padding) + GAP +
      paint(origin, originTone);
  });
}

function isMessage({ ends }: TimelineEvent): boolean {
  return ends !== undefined;
}

function marker({ isBlamed, isUnowned }: TimelineEvent, style: Style): string {
  if (isBlamed) return style.paint("  >".padEnd(INDENT), "invalid");
  return (isUnowned ? "  ?" : "").padEnd(INDENT);
}

function widest(texts: readonly string[]): number {
  return texts.reduce((most, { length }) => Math.max(most, length), 0);
}

/** Breaks an event's text into rows. Its remark follows in the last one, if it fits there. */
function splitIntoCells(event: TimelineEvent, width: number): Cell[] {
  const rows = wrap(plainText(event.text), width);
  // Keep the first and the last row, with "…" for those in between.
  const texts = rows.length > MAX_ROWS
    ? [...rows.slice(0, 1), "…", ...rows.slice(-1)]
    : rows;
  const cells = texts.map((text) => ({ text, remark: "" }));
  if (!event.remark) return cells;

  const remark = `← ${plainText(event.remark)}`;
  const last = cells.at(-1);
  if (last && `${last.text}${GAP}${remark}`.length <= width) {
    return cells.with(-1, { text: last.text, remark: GAP + remark });
  }
  const ownRows = wrap(remark, width);
  return [...cells, ...ownRows.map((row) => ({ text: "", remark: row }))];
}

/** Returns a function that names the operation which an event starts, or the line that sent it. */
function createOriginNamer(
  events: readonly TimelineEvent[],
): (event: TimelineEvent) => string {
  const places = events.flatMap(({ origin }) =>
    typeof origin === "object" ? origin : []
  );
  const nameOf = placeNamer(places);
  const hasOneFile = new Set(places.map(({ file }) => file)).size === 1;
  const omitsFile = hasOneFile &&
    places.some((place) => nameOf(place).length > MAX_PLACE_LENGTH);
  return ({ origin = "" }) => {
    if (typeof origin === "string") return origin;
    if (omitsFile && origin.line) return `line ${origin.line}`;
    return plainText(nameOf(origin));
  };
}
