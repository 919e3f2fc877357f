/** The terminal of a watch, and the rows that each part of a round may take. */
import process from "node:process";
import { format } from "node:util";

interface Screen {
  columns: number;
  rows: number;
}

/** The rows below a verdict: a round's two closing lines, one more in case the last of them wraps, and the cursor. */
const END_ROWS = 4;
/** A verdict gets this many rows, even above a long table. */
const MIN_ROWS = 12;
/** If the search has found a failure, the verdict of the test that follows gets this many rows. */
export const VERDICT_ROWS = 3;

/** Returns the size of the terminal, if all output goes to one that can be cleared. */
export function measureScreen(): Screen | undefined {
  const { stdout, stderr, env } = process;
  if (!stdout.isTTY || !stderr.isTTY || env["TERM"] === "dumb") {
    return undefined;
  }
  return { columns: stdout.columns || 80, rows: stdout.rows || 24 };
}

/** Returns the rows that a verdict may take, or `undefined` in a file or a pipe. */
export function rowsForVerdict(tableRows: number): number | undefined {
  const screen = measureScreen();
  if (!screen) return undefined;
  return Math.max(MIN_ROWS, screen.rows - END_ROWS - tableRows);
}

/** Clears the screen, but not the terminal's scrollback. */
export function clearScreen(): void {
  process.stderr.write("\x1b[H\x1b[2J");
}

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
