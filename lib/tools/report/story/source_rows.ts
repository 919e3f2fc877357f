/** Fits the functions of a failure into the rows that a terminal has left. */
import { isAbsolute, relative } from "node:path";
import type { Story } from "../../diagnosis/story/story.ts";
import { plainText } from "../../../util/plain_text.ts";
import { placeNamer } from "../../source/place_namer.ts";
import type { NamedFunction, Quote } from "../../source/quote.ts";
import { chooseQuotes } from "../../source/quotes.ts";
import type { Space } from "../../source/sheet.ts";
import {
  findSource,
  type OutlinedSource,
  type Quotable,
  type Sources,
} from "../../source/sources.ts";
import { NO_SOURCE } from "../text/no_source.ts";
import { quoteRows } from "./quote_rows.ts";
import { type Style, widthOf } from "./style.ts";

const MAY_DIFFER =
  "A script started the program, so this file may have changed since its build.";

/** The number of rows that are left on the screen, and whether to use as few as possible. */
export type SourceRoom = Pick<Space, "room" | "isTight">;

/** Returns the quotes, and then a row that names the missing functions or says why there is no source. */
export function sourceRows(
  { places, functions }: Pick<Story, "places" | "functions">,
  sources: Sources,
  space: SourceRoom,
  style: Style,
): string[] {
  const marks = places.filter(({ file, line }) => file && line);
  const allPlaces = [...marks, ...functions];
  const nameOf = createPathNamer(allPlaces, sources, style);
  const render = (quote: Quote) => quoteRows(quote, nameOf(quote.place), style);
  const choose = (room: number) =>
    chooseQuotes(marks, functions, {
      ...space,
      room,
      shortNames: sources.shortNames,
      rowsOf: (quote) => render(quote).length,
      sourceAt: (place) => findQuotableSource(sources, place),
    });

  const { shown, leftOut } = choose(space.room);
  if (leftOut.length > 0) {
    // One row names the functions that are left out.
    const tighter = choose(space.room - 1);
    return [
      ...tighter.shown.flatMap(render),
      ...leftOutRow(tighter.leftOut, allPlaces, style),
    ];
  }
  const rows = shown.flatMap(render);
  const quotesCode = shown.some(({ lines }) => lines.length > 0);
  if (quotesCode) return rows;
  const first = shown[0]?.place ?? functions[0];
  const reason = first ? explainMissingSource(sources, first) : undefined;
  return reason ? [...rows, style.paint(`  ${reason}`, "soft")] : rows;
}

function findQuotableSource(
  sources: Sources,
  place: Quotable,
): OutlinedSource | undefined {
  const source = findQuotableOrReason(sources, place);
  return typeof source === "string" ? undefined : source;
}

/** Returns the reason why the terminal doesn't quote a place, if there is one. */
function explainMissingSource(
  sources: Sources,
  place: Quotable,
): string | undefined {
  const source = findQuotableOrReason(sources, place);
  return typeof source === "string" ? source : undefined;
}

/** Returns the file of a place, or a sentence that says why it isn't quoted. */
function findQuotableOrReason(
  sources: Sources,
  place: Quotable,
): OutlinedSource | string {
  const source = findSource(sources, place);
  if (typeof source === "string") return NO_SOURCE[source];
  // A place has its `code` only if Gyre has checked that the file is not newer
  // than the build.
  return source.mayDiffer && place.code === undefined ? MAY_DIFFER : source;
}

/**
 * Names as many of the functions that were left out as fit into one row.
 *
 * @param places All places of the story. If they have one file, its name is
 * left out.
 */
function leftOutRow(
  functions: readonly NamedFunction[],
  places: readonly Quotable[],
  style: Style,
): string[] {
  if (functions.length === 0) return [];
  const hasOneFile = new Set(places.map(({ file }) => file)).size === 1;
  const nameOf = placeNamer(places);
  const names = functions.map(({ place, title }) => {
    const where = hasOneFile ? `line ${place.line}` : nameOf(place);
    return plainText(title ? `${title} (${where})` : where);
  });
  const rowWith = (count: number) => {
    const row = `  Not shown: ${names.slice(0, count).join(", ")}`;
    const rest = names.length - count;
    return rest > 0 ? `${row}, and ${rest} more` : row;
  };
  let fitting = names.length;
  while (fitting > 1 && rowWith(fitting).length > widthOf(style)) fitting--;
  return [style.paint(rowWith(fitting), "soft")];
}

/**
 * Names places by paths that an editor can open. If the output is a file or a
 * pipe, a source outside the working directory gets only a short name.
 */
function createPathNamer(
  places: readonly Quotable[],
  sources: Sources,
  { columns }: Style,
): (place: Quotable) => string {
  const shortNameOf = placeNamer(places);
  const isTerminal = columns !== undefined;
  return (place) => {
    const { file = "", line } = place;
    const getsPath = isAbsolute(file) &&
      (isTerminal || sources.localFiles.has(file));
    return getsPath ? `${relative(".", file)}:${line}` : shortNameOf(place);
  };
}
