/**
 * Reads JSON that someone has copied from a page. Curly quotes around a string,
 * and unusual spaces between values, can mean only one thing, so they are
 * repaired. The text inside a string never changes.
 */
import {
  oddCharacters,
  type OddKind,
  withPlainSpaces,
} from "../../../tools/util/characters.ts";

/**
 * The place in the grammar, named after the token that comes next. At "first-item",
 * "first-key" and "comma", a closing bracket may come instead.
 */
type Place =
  | "value"
  | "first-item"
  | "key"
  | "first-key"
  | "colon"
  | "comma";

/** The first mistake in a text. */
export interface JsonError {
  /** The offset of the wrong character. It is the text's length if the text ends too early. */
  offset: number;
  expected: Place | "closing-quote" | "end";
}

/** The result of reading one JSON value. */
export interface Scan {
  /** The repaired value, on one line. After an error, it is incomplete. */
  json: string;
  /** The kinds of character that were replaced or removed. */
  repairs: Set<OddKind>;
  /** The offset after the value, or that of the error. */
  end: number;
  error?: JsonError;
}

/** Matches the space between two tokens, including unusual spaces and invisible characters. */
const GAP = /[ \t\r\n\p{Z}\p{Cf}]*/uy;
const SYMBOL_OR_LITERAL =
  /[{}[\]:,]|true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
/** The straight quote, and the curly ones that may replace it. */
const QUOTES = '"“”„‟';
/** A curly quote ends only a string that starts with one. In other strings, it is text. */
const STRAIGHT_CONTENT = contentUpTo('"');
const CURLY_CONTENT = contentUpTo(QUOTES);

/** Returns a pattern for the valid characters and escapes of a string, up to one of some quotes. */
function contentUpTo(quotes: string): RegExp {
  const plain = String.raw`[^${quotes}\\\0-\x1f]*`;
  const escape = String.raw`\\(?:["\\/bfnrt]|u[\da-fA-F]{4})`;
  return new RegExp(`${plain}(?:${escape}${plain})*`, "y");
}

/** Reads one value. Other text may follow it. */
export function scanJson(text: string, start: number): Scan {
  const scan: Scan = { json: "", repairs: new Set(), end: start };
  /** The bracket that will close each open object or array. */
  const closers: string[] = [];
  let place: Place = "value";
  do {
    consumeGap(text, scan);
    const token = tokenAt(text, scan.end);
    const next: Place | undefined = advance(place, token.json, closers);
    if (next === undefined) return withError(scan, place);
    scan.json += token.json;
    scan.end += token.json.length;
    if (token.isUnclosed) return withError(scan, "closing-quote");
    if (token.hasCurlyQuotes) scan.repairs.add("quote");
    place = next;
  } while (closers.length > 0);
  return scan;
}

/** Reads a text that must have exactly one value. */
export function scanWholeJson(text: string): Scan {
  const scan = scanJson(text, 0);
  if (scan.error) return scan;
  consumeGap(text, scan);
  return scan.end === text.length ? scan : withError(scan, "end");
}

function withError(scan: Scan, expected: JsonError["expected"]): Scan {
  return { ...scan, error: { offset: scan.end, expected } };
}

/** Moves a scan past spaces. A gap with a line break is dropped, so that the value stays on one line. */
function consumeGap(text: string, scan: Scan): void {
  const gap = matchAt(GAP, text, scan.end);
  if (gap === "") return; // fast path
  for (const { kind } of oddCharacters(gap)) scan.repairs.add(kind);
  if (!gap.includes("\n")) scan.json += withPlainSpaces(gap);
  scan.end += gap.length;
}

interface Token {
  /**
   * The text with straight quotes, which is as long as the original. It is empty
   * if no valid token starts at the offset.
   */
  json: string;
  hasCurlyQuotes?: boolean;
  isUnclosed?: boolean;
}

function tokenAt(text: string, offset: number): Token {
  if (!isQuote(text[offset])) {
    return { json: matchAt(SYMBOL_OR_LITERAL, text, offset) };
  }
  const hasCurlyQuotes = text[offset] !== '"';
  const pattern = hasCurlyQuotes ? CURLY_CONTENT : STRAIGHT_CONTENT;
  const content = matchAt(pattern, text, offset + 1);
  const contentEnd = offset + 1 + content.length;
  return isQuote(text[contentEnd])
    ? { json: `"${content}"`, hasCurlyQuotes }
    : { json: `"${content}`, isUnclosed: true };
}

function isQuote(character: string | undefined): boolean {
  return character !== undefined && QUOTES.includes(character);
}

function matchAt(pattern: RegExp, text: string, offset: number): string {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0] ?? "";
}

/** Returns the place after a token, or `undefined` if the token is wrong there. It updates `closers`. */
function advance(
  place: Place,
  token: string,
  closers: string[],
): Place | undefined {
  const mayClose = ["first-item", "first-key", "comma"].includes(place);
  if (mayClose && token === closers.at(-1)) {
    closers.pop();
    return "comma";
  }
  switch (place) {
    case "key":
    case "first-key":
      return token.startsWith('"') ? "colon" : undefined;
    case "colon":
      return token === ":" ? "value" : undefined;
    case "comma":
      if (token !== ",") return undefined;
      return closers.at(-1) === "}" ? "key" : "value";
    case "value":
    case "first-item":
      return startValue(token, closers);
  }
}

/** Like {@linkcode advance}, for the first token of a value. */
function startValue(token: string, closers: string[]): Place | undefined {
  if (token === "{") {
    closers.push("}");
    return "first-key";
  }
  if (token === "[") {
    closers.push("]");
    return "first-item";
  }
  const isScalar = !["", "}", "]", ":", ","].includes(token);
  return isScalar ? "comma" : undefined;
}
