/** Shows progress on stderr. */
import process from "node:process";
import { sanitizeForTerminal } from "../../util/sanitize_for_terminal.ts";

/** Moves to the start of the line, and clears it. */
const CLEAR = "\r\x1b[K";
/** The shortest time between two updates on a terminal, in ms. */
const TERMINAL_MS = 100;
/** The width of a terminal that reports none. */
const DEFAULT_COLUMNS = 80;

/** A line that a terminal overwrites in place. */
export class StatusLine {
  readonly #intervalMs: number | undefined;
  #shownAt = -Infinity;
  /** The latest text, if it has not been printed. */
  #unshown: string | undefined;

  /**
   * Creates a line for progress on stderr.
   *
   * @param logMs The time between progress lines when stderr is not a terminal.
   * By default, none are printed in that case.
   */
  constructor(logMs?: number) {
    this.#intervalMs = process.stderr.isTTY ? TERMINAL_MS : logMs;
  }

  /**
   * Updates the progress text. Updates that come too quickly are not printed.
   */
  show(text: string): void {
    if (this.#intervalMs === undefined) return;
    this.#unshown = text;
    if (performance.now() - this.#shownAt >= this.#intervalMs) {
      this.#print(text);
    }
  }

  /** Prints a permanent line, which progress updates won't overwrite. */
  note(line: string): void {
    if (process.stderr.isTTY) process.stderr.write(CLEAR);
    console.error(line);
  }

  /**
   * Clears the line on a terminal. Elsewhere, prints the latest text if it is
   * still pending.
   */
  end(): void {
    if (process.stderr.isTTY) process.stderr.write(CLEAR);
    else if (this.#unshown !== undefined) this.#print(this.#unshown);
  }

  #print(raw: string): void {
    const text = sanitizeForTerminal(raw);
    const { isTTY, columns } = process.stderr;
    // A line that wraps can't be overwritten.
    const line = isTTY
      ? CLEAR + text.slice(0, (columns || DEFAULT_COLUMNS) - 1)
      : `${text}\n`;
    process.stderr.write(line);
    this.#shownAt = performance.now();
    this.#unshown = undefined;
  }
}
