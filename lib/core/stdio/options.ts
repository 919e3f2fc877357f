/** Options of `serve`, and their defaults. */
import type { LogLevel } from "../node/options.ts";
import type { Input } from "./inbox.ts";
import type { Output } from "./outbox.ts";

/** Options of {@linkcode serve}. */
export interface ServeOptions {
  /**
   * Splits text into lines.
   *
   * @default a stream that splits at `\n` and `\r\n`
   */
  lines?: TransformStream<string, string> | undefined;
  /**
   * The stream to read messages from.
   *
   * @default the process's stdin
   */
  input?: Input | undefined;
  /**
   * The stream to write messages to.
   *
   * @default the process's stdout
   */
  output?: Output | undefined;
  /**
   * Maximum length of an input line in bytes. Longer lines are skipped.
   *
   * @default {16_777_216}
   */
  maxLineBytes?: number | undefined;
  /**
   * Maximum number of unwritten bytes, approximately. Beyond this limit,
   * sending fails with error 11 (temporarily unavailable). Reading pauses while
   * the unwritten output exceeds half of the limit or 256 KiB, whichever is less.
   *
   * @default {134_217_728}
   */
  maxOutputBytes?: number | undefined;
  /**
   * Receives the log lines of `serve`, and of the node unless the node has its
   * own `log` option. Errors thrown by this function are ignored.
   *
   * @default stderr, with the node's id before each line: see `stderrLog`
   */
  log?: ((level: LogLevel, text: string) => unknown) | undefined;
  /**
   * The least important level that is logged: `"error"`, `"warn"`, `"info"` or
   * `"debug"`, which includes every message received and sent.
   *
   * @default {"info"}
   */
  logLevel?: LogLevel | undefined;
}

/** The keys of {@linkcode ServeOptions}, used to reject unknown options. */
export const SERVE_OPTIONS: Record<keyof ServeOptions, true> = {
  input: true,
  lines: true,
  log: true,
  logLevel: true,
  maxLineBytes: true,
  maxOutputBytes: true,
  output: true,
};

/** Default values of {@linkcode ServeOptions}. */
export const SERVE_DEFAULTS = {
  maxLineBytes: 16 * 1024 * 1024 as number,
  maxOutputBytes: 128 * 1024 * 1024 as number,
  logLevel: "info",
} as const;
