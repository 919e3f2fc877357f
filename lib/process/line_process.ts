/** A node as a process: it exchanges lines through stdin and stdout, and logs to stderr. */
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, writeSync } from "node:fs";
import process from "node:process";
import { guard, isPosix, release } from "./guard.ts";
import { readLines } from "./lines.ts";
import { type Streams, withPipes } from "./pipes.ts";

/** How a process ended: by itself, or by a signal. */
export interface ProcessExit {
  /** The exit code; `null` after a signal. */
  code: number | null;
  /** The signal, such as "SIGKILL"; `null` after an exit. */
  signal: string | null;
}

/** Options of {@linkcode LineProcess.start}. */
export interface LineProcessOptions {
  /** Path of the program. */
  file: string;
  /**
   * Its arguments.
   *
   * @default {[]}
   */
  args?: readonly string[];
  /**
   * Its working directory.
   *
   * @default that of this process
   */
  cwd?: string;
  /** The file that gets its stderr. An existing file is continued. */
  logFile?: string;
  /** Gets each line of its stdout, without the line break. */
  onLine(line: string): void;
  /** Gets the start of each line of its stdout that is longer than {@linkcode MAX_LINE}. */
  onLongLine?(start: string): void;
  /** Gets each line of its stderr. */
  onLog?(line: string): void;
  /** It has ended, and all of its output has been read. */
  onExit?(exit: ProcessExit): void;
}

/** The maximum length of a line of stdout, in UTF-16 code units. */
export const MAX_LINE: number = 32 * 1024 * 1024;
/** Longer lines of stderr are cut, except in the log file. */
const MAX_LOG_LINE = 10_000;
/** How many lines of stderr are kept in memory. */
const KEPT_LINES = 100;
/** How long a process may take to end after SIGTERM and the end of its input, in ms. */
const GRACE_MS = 300;
/** How long the output of a killed process may stay open, in ms: a process that left its group may hold it. */
const CLOSE_MS = 1000;
/**
 * A program that runs as the leader of its own process group. Signals reach all
 * processes that it starts. They never outlive this process, however it ends.
 */
export class LineProcess {
  /** Resolves when the process has ended and all of its output has been read. */
  readonly exited: Promise<ProcessExit>;
  readonly #child: ChildProcess;
  readonly #stdin: Streams["stdin"];
  readonly #log: string[] = [];
  readonly #unfinished: () => string;
  /** Lines to write at the end of this turn of the event loop. */
  #unsent = "";
  #isOver = false;

  private constructor(
    child: ChildProcess,
    { stdin, stdout, stderr }: Streams,
    options: LineProcessOptions,
  ) {
    this.#child = child;
    guard(this.pid);
    const log = options.logFile === undefined
      ? undefined
      : openSync(options.logFile, "a");
    const { onLine, onLongLine = () => {} } = options;
    const onLog = (line: string) => {
      if (line === "") return;
      this.#log.push(line);
      if (this.#log.length > KEPT_LINES) this.#log.shift();
      options.onLog?.(line);
    };
    this.#unfinished = readLines(stdout, {
      maxLength: MAX_LINE,
      onLine,
      onLongLine,
    });
    stderr.on(
      "data",
      (chunk: Uint8Array) =>
        log === undefined || this.#isOver || writeSync(log, chunk),
    );
    readLines(stderr, {
      maxLength: MAX_LOG_LINE,
      onLine: onLog,
      onLongLine: onLog,
    });
    this.#stdin = stdin;
    stdin.on("error", () => {}); // it has closed its input, or has ended
    const allRead = Promise.all(
      [stdout, stderr].map((stream) =>
        new Promise((resolve) => stream.once("end", resolve))
      ),
    );
    let closing: ReturnType<typeof setTimeout> | undefined;
    this.exited = new Promise((resolve) => {
      const exit: ProcessExit = { code: null, signal: null };
      const close = () => {
        if (this.#isOver) return;
        this.#isOver = true;
        clearTimeout(closing);
        release(this.pid);
        if (log !== undefined) closeSync(log);
        options.onExit?.(exit);
        resolve(exit);
      };
      child.once("exit", (code, signal) => {
        Object.assign(exit, { code, signal });
        this.signal("SIGKILL"); // what it has started
        closing = setTimeout(close, CLOSE_MS);
        allRead.then(close);
      });
    });
  }

  /**
   * Starts a program.
   *
   * @param options The program, and what happens with its output.
   * @throws {Error} It can't be started.
   */
  static start(options: LineProcessOptions): Promise<LineProcess> {
    const { file, args = [], cwd } = options;
    const { child, streams } = withPipes((stdio) =>
      spawn(file, args, {
        detached: isPosix, // a process group of its own
        stdio,
        windowsHide: true,
        env: { ...process.env, NO_COLOR: "1" }, // the log is a file
        ...cwd === undefined ? {} : { cwd },
      })
    );
    return new Promise((resolve, reject) => {
      child.once("error", reject);
      if (child.pid !== undefined) {
        resolve(new LineProcess(child, streams, options));
      }
    });
  }

  /** The process's id. */
  get pid(): number {
    return this.#child.pid!;
  }

  /** The latest lines of its stderr. */
  get log(): readonly string[] {
    return this.#log;
  }

  /** The size of the input that doesn't fit into its pipe yet, in bytes, approximately. */
  get unread(): number {
    return this.#stdin.writableLength + this.#unsent.length;
  }

  /** The text in its stdout since the last line break. */
  get unfinished(): string {
    return this.#unfinished();
  }

  /**
   * Writes a line to its stdin. All lines of one turn of the event loop are
   * written together.
   *
   * @param line The line, without a line break.
   */
  send(line: string): void {
    if (this.#unsent === "") queueMicrotask(() => this.#write());
    this.#unsent += line + "\n";
  }

  /** Closes its stdin. Most programs then flush their output and end. */
  endInput(): void {
    this.#stdin.end();
  }

  #write(): void {
    const text = this.#unsent;
    this.#unsent = "";
    if (this.#stdin.writable) this.#stdin.write(text);
  }

  /**
   * Sends a signal to the process and to all that it has started.
   *
   * @param name The signal, such as "SIGSTOP".
   */
  signal(name: NodeJS.Signals): void {
    if (!isPosix) return void this.#child.kill(name);
    try {
      process.kill(-this.pid, name);
    } catch {
      // All of them have ended.
    }
  }

  /**
   * Ends the process: by SIGTERM and the end of its input, then by SIGKILL.
   *
   * @param graceMs How long it may take before it is killed.
   */
  async stop(graceMs: number = GRACE_MS): Promise<ProcessExit> {
    this.signal("SIGCONT"); // else a paused one would not notice
    this.signal("SIGTERM");
    this.#stdin.end();
    const killing = setTimeout(() => this.signal("SIGKILL"), graceMs);
    const exit = await this.exited;
    clearTimeout(killing);
    return exit;
  }
}
