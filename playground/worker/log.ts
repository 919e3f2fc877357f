/** The log of the nodes, and the output of the user's code. */
import type { LogEntry } from "../../lib/testing/sim/mod.ts";
import { plural } from "../../lib/util/plural.ts";
import type { Failure } from "../failure.ts";
import { type LogLine, MOST_LOG_LINES } from "../log_line.ts";
import type { ConsoleLine } from "./own_console.ts";
import { placeIn } from "./own_node.ts";

/** An error of the user's code, and its line in the log. */
export interface LoggedError {
  failure: Failure;
  entry: LogEntry;
}

/**
 * Returns the latest lines, and the last error of the user's code.
 *
 * @param log The lines that the nodes have logged. A stack follows its error, as a line of level "debug".
 */
export function logOf(
  log: readonly LogEntry[],
  nowMs: number,
  own: readonly ConsoleLine[],
): { shown: LogLine[]; lastError: LoggedError | undefined } {
  const past = log.filter(({ atMs }) => atMs <= nowMs);
  const last = past.findLastIndex(({ level }) => level === "error");
  const lines = past.flatMap((entry, i): LogLine[] => {
    if (entry.level === "debug") return [];
    const { line } = placeIn(textAt(past, i)) ?? {};
    // Learners know "timed out", but not the library's "reaped".
    const text = entry.kind === "timeouts"
      ? `${plural(entry.count!, "request")} timed out`
      : entry.text;
    return [{ ...entry, text, isOwn: false, line }];
  });
  const output = own.map(({ node = "", atMs, level, text }): LogLine => ({
    atMs,
    node,
    level: level === "log" ? "info" : level,
    text,
    isOwn: true,
    line: undefined,
  }));
  return {
    shown: [...lines, ...output].sort((a, b) => a.atMs - b.atMs)
      .slice(-MOST_LOG_LINES),
    lastError: last === -1
      ? undefined
      : { failure: placeIn(textAt(past, last))!, entry: past[last]! },
  };
}

/** Returns a line with its stack. */
function textAt(log: readonly LogEntry[], i: number): string {
  const { text, level } = log[i]!;
  const next = log[i + 1];
  const hasStack = level === "error" && next?.level === "debug";
  return hasStack ? `${text}\n${next.text}` : text;
}
