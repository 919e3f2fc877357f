/** Merges the log of the nodes with the console output of the user's code. */
import type { LogEntry } from "../../lib/testing/sim/mod.ts";
import { plural } from "../../lib/util/plural.ts";
import type { Failure } from "../failure.ts";
import { type LogLine, MAX_LOG_LINES } from "../log_line.ts";
import { parseStack } from "./code_failure.ts";
import type { ConsoleLine } from "./own_console.ts";

/** An error of the user's code, and its entry in the log. */
export interface LoggedError {
  failure: Failure;
  entry: LogEntry;
}

/** Returns the latest lines up to a time, and the last error of the user's code. */
export function readLog(
  log: readonly LogEntry[],
  nowMs: number,
  output: readonly ConsoleLine[],
): { shown: LogLine[]; lastError: LoggedError | undefined } {
  const past = log.filter(({ atMs }) => atMs <= nowMs);
  const lines: LogLine[] = [];
  let lastError: LoggedError | undefined;
  for (const [i, entry] of past.entries()) {
    if (entry.level === "debug") continue;
    const failure = parseStack(textWithStack(entry, past[i + 1]));
    if (entry.level === "error") lastError = { failure, entry };
    const { line } = failure;
    lines.push({ ...entry, text: describeEntry(entry), isOwn: false, line });
  }
  const shown = lines.concat(output.map(toLogLine))
    .sort((a, b) => a.atMs - b.atMs)
    .slice(-MAX_LOG_LINES);
  return { shown, lastError };
}

/**
 * Returns an entry's text, followed by its stack if it is an error. A node logs
 * the stack as the next entry, at the level "debug".
 */
function textWithStack(
  { text, level }: LogEntry,
  next: LogEntry | undefined,
): string {
  const hasStack = level === "error" && next?.level === "debug";
  return hasStack ? `${text}\n${next.text}` : text;
}

function describeEntry({ kind, count, text }: LogEntry): string {
  // Learners know "timed out", but not the library's "reaped".
  return kind === "timeouts" && count !== undefined
    ? `${plural(count, "request")} timed out`
    : text;
}

function toLogLine({ node = "", atMs, level, text }: ConsoleLine): LogLine {
  return {
    atMs,
    node,
    level: level === "log" ? "info" : level,
    text,
    isOwn: true,
    line: undefined,
  };
}
