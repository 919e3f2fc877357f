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
  /** Whether the line comes from a `console` call in the user's code. */
  isOwn: boolean;
  /** The number of the source line in the user's code that caused the entry. */
  line: number | undefined;
}
