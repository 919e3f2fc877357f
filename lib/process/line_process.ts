/** A node as a process: it exchanges lines through stdin and stdout, and logs to stderr. */
import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, openSync, writeSync } from "node:fs";
import process from "node:process";
import { guard, isPosix, release } from "./guard.ts";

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
  logFile: string;
  /** Gets each line of its stdout, without the line break. Empty lines are skipped. */
  onLine(line: string): void;
  /** Gets each line of its stderr. */
  onLog?(line: string): void;
  /** It has ended, and all of its output has been read. */
  onExit?(exit: ProcessExit): void;
}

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
  readonly #log: string[] = [];
  readonly #unfinished: () => string;
  /** Lines to write at the end of this turn of the event loop. */
  #unsent = "";
  #isOver = false;

  private constructor(child: ChildProcess, options: LineProcessOptions) {
    this.#child = child;
    guard(this.pid);
    const log = openSync(options.logFile, "a");
    this.#unfinished = readLines(child.stdout!, options.onLine);
    child.stderr!.on("data", (chunk: Uint8Array) => writeSync(log, chunk));
    readLines(child.stderr!, (line) => {
      this.#log.push(line);
      if (this.#log.length > KEPT_LINES) this.#log.shift();
      options.onLog?.(line);
    });
    child.stdin!.on("error", () => {}); // it has closed its input, or has ended
    let closing: ReturnType<typeof setTimeout> | undefined;
    this.exited = new Promise((resolve) => {
      const exit: ProcessExit = { code: null, signal: null };
      const close = () => {
        if (this.#isOver) return;
        this.#isOver = true;
        clearTimeout(closing);
        release(this.pid);
        closeSync(log);
        options.onExit?.(exit);
        resolve(exit);
      };
      child.once("exit", (code, signal) => {
        Object.assign(exit, { code, signal });
        this.signal("SIGKILL"); // what it has started
        closing = setTimeout(close, CLOSE_MS);
      });
      child.once("close", close);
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
    const child = spawn(file, args, {
      detached: isPosix, // a process group of its own
      stdio: "pipe",
      windowsHide: true,
      env: { ...process.env, NO_COLOR: "1" }, // the log is a file
      ...cwd === undefined ? {} : { cwd },
    });
    return new Promise((resolve, reject) => {
      child.once("error", reject);
      if (child.pid !== undefined) resolve(new LineProcess(child, options));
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

  /** What it has written to stdout since the last line break. */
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
    this.#child.stdin!.end();
  }

  #write(): void {
    const text = this.#unsent;
    this.#unsent = "";
    const { stdin } = this.#child;
    if (stdin!.writable) stdin!.write(text);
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
    this.#child.stdin!.end();
    const killing = setTimeout(() => this.signal("SIGKILL"), graceMs);
    const exit = await this.exited;
    clearTimeout(killing);
    return exit;
  }
}

/** Splits a stream into lines. Returns a function that returns the text after the last one. */
function readLines(
  stream: NonNullable<ChildProcess["stdout"]>,
  onLine: (line: string) => void,
): () => string {
  const decoder = new TextDecoder();
  let rest = "";
  const take = (text: string) => {
    let from = 0;
    for (let end; (end = text.indexOf("\n", from)) !== -1; from = end + 1) {
      const line = from === 0
        ? rest + text.slice(0, end)
        : text.slice(from, end);
      if (from === 0) rest = "";
      const isCrLf = line.endsWith("\r");
      if (line.length > (isCrLf ? 1 : 0)) {
        onLine(isCrLf ? line.slice(0, -1) : line);
      }
    }
    rest += from === 0 ? text : text.slice(from);
  };
  stream.on("data", (chunk: Uint8Array) => {
    take(decoder.decode(chunk, { stream: true }));
  });
  stream.once("end", () => {
    take(decoder.decode());
    if (rest !== "") onLine(rest);
    rest = "";
  });
  return () => rest;
}
