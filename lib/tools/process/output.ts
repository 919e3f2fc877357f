/** The stdout and stderr of a program, however it runs. */
import { Latest } from "../util/latest.ts";
import { LineSplitter } from "./lines.ts";
import { LogFile } from "./log_file.ts";
import type { ProcessOptions } from "./machine.ts";

/** The maximum length of a line of stdout, in UTF-16 code units. */
export const MAX_LINE: number = 32 * 1024 * 1024;
/** Longer lines of stderr are cut, except in the log file. */
const MAX_LOG_LINE = 10_000;
/** The number of lines of stderr that are kept in memory. */
const KEPT_LINES = 100;

/** Passes on the lines of stdout, and writes stderr to the log file. */
export class ProcessOutput {
  readonly #log = new Latest<string>(KEPT_LINES);
  readonly #stdout: LineSplitter;
  readonly #stderr: LineSplitter;
  readonly #file: LogFile | undefined;
  #isDiverted = false;

  /** With `batchesLog`, the log file may lag behind for a moment. */
  constructor(options: ProcessOptions, { batchesLog = false } = {}) {
    const { logFile, onLogError, onLine, onLongLine = () => {} } = options;
    const onLog = (line: string) => {
      if (line === "" || options.probe?.takes(line)) return;
      this.#log.add(line);
      options.onLog?.(line);
    };
    if (logFile) {
      this.#file = new LogFile(logFile, {
        isBatched: batchesLog,
        onError: onLogError,
      });
    }
    this.#stdout = new LineSplitter({
      maxLength: MAX_LINE,
      onLine,
      onLongLine,
    });
    this.#stderr = new LineSplitter({
      maxLength: MAX_LOG_LINE,
      onLine: onLog,
      onLongLine: onLog,
    });
  }

  /** The latest lines of stderr. */
  get log(): readonly string[] {
    return this.#log.items;
  }

  /** The text in stdout since the last line break. */
  get unfinished(): string {
    return this.#stdout.unfinished;
  }

  /** Processes a chunk of the program's stdout. */
  stdout(bytes: Uint8Array): void {
    if (this.#isDiverted) this.stderr(bytes);
    else this.#stdout.write(bytes);
  }

  /**
   * Sends all further bytes of stdout to the log. Java prints its stacks there.
   */
  divert(): void {
    this.#isDiverted = true;
  }

  /** Processes a chunk of the program's stderr. */
  stderr(bytes: Uint8Array): void {
    this.#file?.write(bytes);
    this.#stderr.write(bytes);
  }

  /** Removes the middle of the log file, if that is long. */
  cutLog(): void {
    this.#file?.cut();
  }

  /** Passes on a last line of stdout without a line break. */
  endStdout(): void {
    this.#stdout.end();
  }

  /** Passes on the last lines, and closes the log file. */
  close(): void {
    this.endStdout();
    this.#stderr.end();
    this.#file?.close();
  }
}
