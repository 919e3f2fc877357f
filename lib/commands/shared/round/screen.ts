/** The terminal of a watch. */
import process from "node:process";

interface Screen {
  columns: number;
  rows: number;
}

/** Returns the size of the terminal, if all output goes to one that can be cleared. */
export function measureScreen(): Screen | undefined {
  const { stdout, stderr, env } = process;
  if (!stdout.isTTY || !stderr.isTTY || env["TERM"] === "dumb") {
    return undefined;
  }
  return { columns: stdout.columns || 80, rows: stdout.rows || 24 };
}

/** Clears the screen by scrolling, because many terminals don't keep erased rows in their scrollback. */
export function clearScreen(): void {
  const rows = measureScreen()?.rows ?? 0;
  process.stderr.write(`${"\n".repeat(rows)}\x1b[H\x1b[J`);
}
