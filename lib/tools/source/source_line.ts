/** Quotes a single statement of the user's source, for use in a sentence. */
import { shorten } from "../../testing/util/shorten.ts";
import { textOf } from "../languages/shared/folders.ts";
import { splitSource } from "./split_source.ts";

/** A longer quote is cut, in characters. */
const MAX_LENGTH = 59;
/** Matches the comma that a formatter puts after the last item of a list that spans lines. */
const TRAILING_COMMA = /,(?=[)\]])/g;

/** Returns the start of a file's line, without its indentation; `undefined` if it is missing. */
export function sourceLine(file?: string, line?: number): string | undefined {
  if (file === undefined || line === undefined) return undefined;
  return quoteLines(splitSource(file, textOf(file)) ?? [], line);
}

/** Like {@linkcode sourceLine}, but takes the lines of a file, and can join several. */
export function quoteLines(
  lines: readonly string[],
  line: number,
  lastLine: number = line,
): string | undefined {
  if (!lines[line - 1]) return undefined;
  const joined = lines.slice(line - 1, lastLine).map((text) => text.trim())
    .join("");
  const code = lastLine > line ? joined.replace(TRAILING_COMMA, "") : joined;
  return shorten(code, MAX_LENGTH).replace(/\p{Cc}/gu, " ");
}
