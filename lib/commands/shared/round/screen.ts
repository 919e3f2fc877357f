/** The terminal of a watch, and the rows that each part of a round may take. */
import process from "node:process";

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
