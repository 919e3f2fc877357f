/** Lays the timeline of a failure out in columns: time, sender and receiver, contents, and origin. */
import { formatPreciseSeconds } from "../../../testing/explain/phrases.ts";
import { plainText } from "../../diagnosis/words/event_words.ts";
import type { TimelineEvent } from "./events.ts";
import { type Style, widthOf, wrapped } from "./style.ts";
import { placeNamer } from "../../source/place_namer.ts";

/** The largest number of rows for the text of one event. */
const MAX_ROWS = 3;
const INDENT = 4;
const GAP = "  ";
/** A text gets this many columns even on a narrow terminal. */
const MIN_WIDTH = 20;
/** A longer place is named by its line alone, if all places are in one file. */
const MAX_PLACE = 18;
const UNOWNED = "  ? marks calls that may serve another request of that node.";

export function timelineRows(
  events: readonly TimelineEvent[],
  style: Style,
): string[] {
  const { paint } = style;
  const times = events.map(({ atMs }) =>
    atMs < 0 ? "set-up" : formatPreciseSeconds(atMs)
  );
  const origins = originsOf(events);
  const timeWidth = widest(times);
  const endsWidth = widest(events.map(({ ends = "" }) => ends)) + GAP.length;
  const room = widthOf(style) - INDENT - timeWidth - GAP.length;
  const cells = events.map((event, i) => {
    const taken = origins[i] ? origins[i].length + GAP.length : 0;
    return cellsOf(
      event,
      event.ends === undefined ? room : room - endsWidth - taken,
    );
  });
  // Origins line up, unless a long text needs their room.
  const column = Math.min(
    widest(
      cells.filter((_, i) => origins[i]).map(([first]) => first!.join("")),
    ),
    room - endsWidth - widest(origins) - GAP.length,
  );
  const rows = events.flatMap(({ ends, isBlamed, isUnowned, origin }, i) => {
    const margin = ends === undefined ? 0 : endsWidth;
    const [first, ...rest] = cells[i]!.map(([text, remark]) =>
      (ends === undefined ? paint(text, "unknown") : text) +
      (remark && paint(remark, "invalid"))
    );
    const time = times[i] === times[i - 1] ? "" : times[i]!;
    const { length } = cells[i]![0]!.join("");
    return [
      [
        isBlamed
          ? paint("  > ", "invalid")
          : (isUnowned ? "  ?" : "").padEnd(INDENT),
        paint(time.padStart(timeWidth), "soft") + GAP,
        plainText(ends ?? "").padEnd(margin) + first,
        origin && " ".repeat(Math.max(0, column - length)) + GAP,
        origin &&
        paint(origins[i]!, typeof origin === "string" ? "soft" : "place"),
      ].join(""),
      ...rest.map((text) =>
        " ".repeat(INDENT + timeWidth + GAP.length + margin) + text
      ),
    ];
  });
  const needsKey = events.some(({ isBlamed, isUnowned }) =>
    isUnowned && !isBlamed
  );
  return needsKey ? [...rows, paint(UNOWNED, "soft")] : rows;
}

function widest(texts: readonly string[]): number {
  return Math.max(0, ...texts.map(({ length }) => length));
}

/** Breaks an event's words into rows. Its remark follows in the last one, if it fits there. */
function cellsOf(
  event: TimelineEvent,
  room: number,
): [text: string, remark: string][] {
  const width = Math.max(MIN_WIDTH, room);
  const parts = wrapped(plainText(event.text), width);
  const texts = parts.length > MAX_ROWS
    ? parts.toSpliced(1, parts.length - MAX_ROWS + 1, "…")
    : parts;
  const remark = event.remark ? `← ${plainText(event.remark)}` : "";
  const fits = `${texts.at(-1)}${GAP}${remark}`.length <= width;
  const cells = texts.map((text, i): [string, string] => [
    text,
    remark && fits && i === texts.length - 1 ? GAP + remark : "",
  ]);
  return remark && !fits
    ? cells.concat(wrapped(remark, width).map((part) => ["", part]))
    : cells;
}

function originsOf(events: readonly TimelineEvent[]): string[] {
  const places = events.flatMap(({ origin }) =>
    typeof origin === "object" ? origin : []
  );
  const nameOf = placeNamer(places);
  const needsNoFile = places.every(({ file }) => file === places[0]!.file) &&
    places.some((place) => nameOf(place).length > MAX_PLACE);
  return events.map(({ origin = "" }) =>
    typeof origin === "string"
      ? origin
      : needsNoFile
      ? `line ${origin.line}`
      : plainText(nameOf(origin))
  );
}
