/** Non-blocking logging to stderr, and filtering by log level. */
import { unicodeEscape } from "../../util/unicode_escape.ts";
import { currentProcess } from "./current_process.ts";
import { LOG_LEVELS, type LogLevel, type NodeOptions } from "../node/node.ts";
import { waitAtMost } from "./event_loop.ts";
import { Outbox, type Output } from "./outbox.ts";
import { plainEventLoop } from "./runtime.ts";

/** A log written in the background; see {@linkcode stderrLog}. */
export interface StderrLog {
  /**
   * Logs a line, unless its level is filtered out. `place` is the source
   * location of an error, and is appended in parentheses.
   */
  log: (level: LogLevel, text: string, place?: string) => void;
  /** Waits until all lines are written, up to 1 s. */
  flush: () => Promise<void>;
}

type Log = NonNullable<NodeOptions["log"]>;

/** Characters that could start a new line or control a terminal. */
// deno-lint-ignore no-control-regex
const CONTROL_CHARACTERS = /[\x00-\x1f\x7f-\x9f\u2028\u2029]/g;
/**
 * A line break, with the white space around it. The lookbehind tries each run of
 * white space only once; without it, a long run would take quadratic time.
 */
const LINE_BREAK = /(?<!\s)\s*[\r\n]\s*/g;
/** The default log output. */
const stderr: Output = {
  write: async (bytes) => (await currentProcess()).stderr.write(bytes),
};
/** Maximum number of unwritten bytes. */
const MAX_LOG_BYTES = 1024 * 1024;
/** `flush` gives up after this long, in case nothing is reading stderr. */
const MAX_FLUSH_MS = 1000;

/**
 * Creates a log on stderr, with one line per entry. It never blocks the node: if
 * nobody reads stderr, it keeps up to 1 MiB and drops further lines. The next
 * line that fits is preceded by the number of dropped lines.
 *
 * @example
 * ```ts
 * import { stderrLog } from "./log.ts";
 * import { assertEquals } from "@std/assert";
 *
 * const written: string[] = [];
 * const output = {
 *   write(bytes: Uint8Array) {
 *     written.push(new TextDecoder().decode(bytes));
 *     return Promise.resolve(bytes.length);
 *   },
 * };
 * const { log, flush } = stderrLog("warn", () => "gyre n1", output);
 * log("warn", "that was odd");
 * log("info", "not shown");
 * await flush();
 * assertEquals(written, ["gyre n1 warn: that was odd\n"]);
 * ```
 *
 * @param level The least important level that is logged.
 * @param name Returns the prefix of each log line.
 * @param output The stream to write to. The default is stderr.
 * @throws {RangeError} There is no such level.
 */
export function stderrLog(
  level: LogLevel,
  name: () => string,
  output: Output = stderr,
): StderrLog {
  checkLevel(level);
  const outbox = new Outbox(output, MAX_LOG_BYTES, {
    ...plainEventLoop,
    // Not `setImmediate`, whose first use would delay Deno's start by 10 ms.
    onNextTurn: (fn) => queueMicrotask(fn),
  });
  let droppedCount = 0;
  function formatEntry(lineLevel: LogLevel, text: string): string {
    const line = `${name()} ${lineLevel}: ${text.replace(LINE_BREAK, " | ")}`;
    return line.replace(CONTROL_CHARACTERS, unicodeEscape);
  }
  return {
    log(lineLevel, text, place) {
      if (!isShown(lineLevel, level)) return;
      const lines = [
        formatEntry(lineLevel, place ? `${text} (${place})` : text),
      ];
      if (droppedCount > 0) {
        const linesWere = droppedCount === 1 ? "line was" : "lines were";
        lines.unshift(
          formatEntry("warn", `${droppedCount} log ${linesWere} dropped`),
        );
      }
      try {
        // One `send`, so that the notice and the entry are kept or dropped together.
        outbox.send(lines.join("\n"));
        droppedCount = 0;
      } catch { // the outbox is full
        droppedCount++;
      }
    },
    flush: () => waitAtMost(plainEventLoop, outbox.flush(), MAX_FLUSH_MS),
  };
}

/**
 * Wraps a log function to drop less important lines.
 *
 * @param log Receives the lines that pass the filter.
 * @param level The least important level that is logged.
 * @throws {RangeError} There is no such level.
 */
export function filteredLog(
  log: Log,
  level: LogLevel,
): Log {
  checkLevel(level);
  return (lineLevel, ...rest) => {
    if (!isShown(lineLevel, level)) return undefined;
    // The result may be a promise, whose rejection the caller handles.
    return log(lineLevel, ...rest);
  };
}

/** `LOG_LEVELS` lists the most important level first. */
function isShown(level: LogLevel, threshold: LogLevel): boolean {
  return LOG_LEVELS.indexOf(level) <= LOG_LEVELS.indexOf(threshold);
}

function checkLevel(level: LogLevel): void {
  if (!LOG_LEVELS.includes(level)) {
    throw new RangeError(
      `The log's level must be one of ${LOG_LEVELS.join(", ")}, got ${level}`,
    );
  }
}
