/** Breaks the long lines that a round prints, so that the terminal doesn't split words. */
import { format } from "node:util";
import { measureScreen } from "./screen.ts";

/**
 * Makes the console break long lines at spaces.
 *
 * @param gyre The shell command that starts Gyre. A line may end with such a command, which must stay whole.
 */
export function wrapConsole(gyre: string): void {
  for (const name of ["log", "error"] as const) {
    const print = console[name];
    console[name] = (...values: unknown[]) => {
      const columns = measureScreen()?.columns ?? Infinity;
      const lines = format(...values).split("\n");
      print(
        lines.flatMap((line) => wrapAtSpaces(line, columns, gyre)).join("\n"),
      );
    };
  }
}

/**
 * Breaks a line into rows. Paths, commands and indented lines stay whole, so that the
 * user can open or copy them. Coloured lines are laid out already. A verdict's
 * `sentenceRows` would not do here, because it splits whatever is wider than the screen.
 */
export function wrapAtSpaces(
  line: string,
  columns: number,
  gyre: string,
): string[] {
  if (/^\s/.test(line) || line.includes("\x1b")) return [line];
  const rows: string[] = [];
  for (const word of splitAtSpaces(line, gyre)) {
    const last = rows.at(-1);
    if (last === undefined) rows.push(word);
    else if (`${last} ${word}`.length > columns) rows.push(`  ${word}`);
    else rows[rows.length - 1] = `${last} ${word}`;
  }
  return rows;
}

/** A command after a colon counts as one word. */
function splitAtSpaces(line: string, gyre: string): string[] {
  const colon = line.indexOf(`: ${gyre} `);
  if (colon === -1) return line.split(" ");
  const text = line.slice(0, colon + ":".length);
  const command = line.slice(colon + ": ".length);
  return [...text.split(" "), command];
}
