/** Renders the functions of a failure for the terminal. */
import { isAbsolute, relative } from "node:path";
import type { Story } from "../../diagnosis/story/story.ts";
import { countWidth, legendOf } from "../../source/counted_lines.ts";
import { placeNamer } from "../../source/place_namer.ts";
import { chooseQuotes } from "../../source/quotes.ts";
import {
  findSource,
  type OutlinedSource,
  type Quotable,
  type Sources,
} from "../../source/sources.ts";
import { NO_SOURCE } from "../text/no_source.ts";
import { quoteRows } from "./quote_rows.ts";
import { sentenceRows, spaced, type Style } from "./style.ts";

const MAY_DIFFER =
  "A script started the program, so this file may have changed since its build.";

/**
 * Returns the quotes, or else says why there is no source. The most relevant
 * quote comes last, where the reader starts to scroll up.
 */
export function sourceRows(
  { places, functions, margin }: Pick<Story, "places" | "functions" | "margin">,
  sources: Sources,
  style: Style,
): string[] {
  const marks = places.filter(({ file, line }) => file && line);
  const nameOf = createPathNamer([...marks, ...functions], sources, style);
  const quotes = chooseQuotes(marks, functions, {
    shortNames: sources.shortNames,
    margin,
    sourceAt: (place) => findQuotableSource(sources, place),
  });
  const marginWidth = countWidth(quotes);
  const paragraphs = quotes.toReversed()
    .map((quote) => quoteRows(quote, nameOf(quote.place), style, marginWidth));
  if (margin && marginWidth > 0) {
    const legend = sentenceRows(`  ${legendOf(margin, quotes)}`, style);
    paragraphs.at(-1)?.push(...legend.map((row) => style.paint(row, "soft")));
  }
  const quotesCode = quotes.some(({ lines }) => lines.length > 0);
  if (quotesCode) return spaced(paragraphs).slice(1);

  const rows = paragraphs.flat();
  const first = quotes[0]?.place ?? functions[0];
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
