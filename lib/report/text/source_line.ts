/** Quotes the user's source code. */
import { readFileSync } from "node:fs";

const MAX_LENGTH = 60;

/** Returns the start of a line without its indentation; `undefined` if the file or the line is missing. */
export function sourceLine(file = "", line = 0): string | undefined {
  try {
    const code = readFileSync(file, "utf8").split("\n")[line - 1]!.trim()
      .replace(/\p{Cc}/gu, " ");
    return code.length > MAX_LENGTH
      ? `${code.slice(0, MAX_LENGTH - 1)}…`
      : code;
  } catch {
    return undefined;
  }
}
