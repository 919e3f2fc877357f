/**
 * Collects the nodes' log lines with their times, up to a limit that keeps them
 * in memory.
 */
import {
  type LogLine,
  repeatsMessage,
} from "../../diagnosis/words/log_lines.ts";
import type { TestResult } from "../../runner/result.ts";

/**
 * Limits on the stored lines and their total length. Lines beyond them are only
 * counted.
 */
const MAX_LINES = 500_000;
const MAX_CHARACTERS = 50_000_000;

/**
 * The log lines of a run. Lines that only repeat a message are counted, and not
 * kept. The files in `node-logs/` still have them.
 */
export class TimedLogs {
  readonly lines: LogLine[] = [];
  /** The number of lines that only repeat a message. */
  echoes = 0;
  /** The number of lines beyond the limits. */
  dropped = 0;
  #characters = 0;

  constructor(lines: readonly LogLine[] = []) {
    for (const line of lines) this.add(line);
  }

  /** Keeps a line, or counts it as an echo or as dropped. */
  add(line: LogLine): void {
    if (repeatsMessage(line.text)) {
      this.echoes++;
      return;
    }
    this.#characters += line.text.length;
    const fits = this.lines.length < MAX_LINES &&
      this.#characters < MAX_CHARACTERS;
    if (fits) this.lines.push(line);
    else this.dropped++;
  }
}

/**
 * Shifts the times of log lines in place, so that the test's first request is
 * at 0, as it is for messages.
 */
export function countFrom(
  { startUs = 0 }: TestResult,
  lines: readonly LogLine[],
): void {
  for (const line of lines) {
    line.atMs = Math.round(line.atMs * 1000 - startUs) / 1000;
  }
}
