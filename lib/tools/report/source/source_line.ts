/** Quotes the user's source code. */
import { readFileSync } from "node:fs";

const MAX_LENGTH = 60;

/** Returns the start of some lines, joined and without their indentation; `undefined` if they are missing. */
export function sourceLine(
  file = "",
  line = 0,
  lastLine: number = line,
): string | undefined {
  try {
    const lines = readFileSync(file, "utf8").split("\n");
    if (line < 1 || line > lines.length) return undefined;
    const code = lines.slice(line - 1, lastLine).map((one) => one.trim())
      .join("").replace(/,(?=[)\]])/g, lastLine > line ? "" : ",")
      .replace(/\p{Cc}/gu, " ");
    return code.length > MAX_LENGTH
      ? `${code.slice(0, MAX_LENGTH - 1)}…`
      : code;
  } catch {
    return undefined;
  }
}
