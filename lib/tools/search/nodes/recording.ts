/** Records the trace and the log of a running simulation. */
import { LOG_LEVELS } from "../../../core/node/options.ts";
import type { LogEntry, LogLevel } from "../../../testing/sim/mod.ts";
import type { LogLine } from "../../diagnosis/words/log_lines.ts";
import type { ThreadError } from "../../runner/log_errors.ts";
import { LoggedMistakes } from "../../runner/logged_mistakes.ts";
import type { SimulationObserver } from "./observer.ts";
import { ownFrames, ownPlace } from "../../modules/own_frames.ts";

/**
 * The maximum number of lines of the trace, and of the log, that are kept to
 * explain a failure.
 */
export const MAX_EXPLAINED = 500_000;
/** Matches the start of a stack frame, such as "    at handle (main.ts:3:5)". */
const STACK_FRAME = /\n\s+at /;

export interface RecordingOptions {
  /** Whether to keep the whole trace, however long it is. */
  inFull: boolean;
  /** The most detailed level of the log entries that are also printed. */
  logLevel: LogLevel | undefined;
  /** The observer to notify of each message whose trace line is kept. */
  observer: SimulationObserver | undefined;
}

/** Collects the lines of a simulation's trace and log as they are produced. */
export class Recording {
  readonly trace: string[] = [];
  readonly logs: LogLine[] = [];
  readonly mistakes: LoggedMistakes = new LoggedMistakes();
  /**
   * The first error that is an unhandled rejection, or that points to a line of
   * the user's code.
   */
  threadError: ThreadError | undefined;
  readonly #options: RecordingOptions;
  #messageCount = 0;

  constructor(options: RecordingOptions) {
    this.#options = options;
  }

  /** Adds a line of the trace, which is an event as JSON. */
  addEvent(line: string): void {
    const { inFull, observer } = this.#options;
    const hasRoom = this.trace.length < MAX_EXPLAINED;
    // Parsing every line would slow a search down.
    const isSend = line.includes('"e":"send"');
    if (isSend) {
      this.#messageCount++;
      if (hasRoom) observer?.recordSend();
    }
    if (inFull || hasRoom) this.trace.push(line);
  }

  /**
   * Adds a node's log entry, and prints the entry if `logLevel` asks for it.
   */
  addLogEntry(entry: LogEntry): void {
    const { atMs, node, level, text, kind } = entry;
    if (this.#shouldPrint(level)) {
      console.error(`${atMs} ms ${node} ${level}: ${text}`);
    }
    if (kind === "mistake") this.mistakes.addWarning(node, text);
    this.threadError ??= toThreadError(entry);
    if (this.logs.length >= MAX_EXPLAINED) return;
    for (const line of splitIntoLines(entry)) {
      this.logs.push({ atMs, node, text: line, sent: this.#messageCount });
    }
  }

  #shouldPrint(level: LogLevel): boolean {
    const { logLevel } = this.#options;
    return logLevel !== undefined &&
      LOG_LEVELS.indexOf(level) <= LOG_LEVELS.indexOf(logLevel);
  }
}

function toThreadError(
  { atMs, node, text, kind, place: frame }: LogEntry,
): ThreadError | undefined {
  const place = frame === undefined ? undefined : ownPlace(frame);
  if (place) return { atMs, node, text, stack: [place] };
  return kind === "rejection" ? { atMs, node, text, stack: [] } : undefined;
}

/** Returns the lines of a log entry. A stack keeps only the user's frames. */
function splitIntoLines({ level, text }: LogEntry): string[] {
  const isStack = level === "debug" && STACK_FRAME.test(text);
  return isStack ? ownFrames(text) : text.split("\n");
}
