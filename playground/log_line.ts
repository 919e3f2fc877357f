/** A line of the log, which the worker sends to the page. */
import type { LogLevel } from "../lib/core/node/node.ts";

/** The maximum number of lines that the page shows. */
export const MAX_LOG_LINES = 500;

/** A line of the nodes' log, or of the console. */
export interface LogLine {
  atMs: number;
  node: string;
  level: LogLevel;
  text: string;
  /** Whether the user's code has written it to the console. */
  isOwn: boolean;
  /** The line in the user's code that caused it. */
  line: number | undefined;
}
