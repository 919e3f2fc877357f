/** Quotes the user's source code. */
import { shorten } from "../../util/shorten.ts";
import { textOf } from "../languages/shared/folders.ts";

const MAX_LENGTH = 59;

/** Returns the start of a file's line, without its indentation; `undefined` if it is missing. */
export function sourceLine(file = "", line = 0): string | undefined {
  return quoteLines(textOf(file).split("\n"), line);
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
  const code = lastLine > line ? joined.replace(/,(?=[)\]])/g, "") : joined;
  return shorten(code, MAX_LENGTH).replace(/\p{Cc}/gu, " ");
}
