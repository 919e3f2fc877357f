/**
 * A node as a process: it exchanges lines through stdin and stdout, and logs to
 * stderr.
 */
import type { ChildProcess } from "node:child_process";
import process from "node:process";
import { getOrInsert } from "../../util/get_or_insert.ts";
import type { Coverage } from "../languages/runtime.ts";
import { variablesFor } from "../languages/runtimes.ts";
import type { ProcessTree, Streams } from "../system/interface.ts";
import { system } from "../system/system.ts";
import type { NodeProcess, ProcessExit, ProcessOptions } from "./machine.ts";
import { ProcessOutput } from "./output.ts";
import {
  DUMP_MS,
  findBusyPrinters,
  findTreeCoverage,
  signalRuntimes,
} from "./stack_signals.ts";

/** Options of {@linkcode LineProcess.start}. */
export interface LineProcessOptions extends ProcessOptions {
  /**
   * The working directory.
   *
   * @default that of this process
   */
  cwd?: string;
  /**
   * Returns the time for which new input is held back, in ms, as if the process
   * were busy.
   */
  holdMs?: (() => number) | undefined;
}

/**
 * The time that a process gets to end after SIGTERM and the end of its input,
 * in ms.
 */
const GRACE_MS = 300;
/**
 * The longest wait for a killed process's output to close, in ms. A child that
 * has left the process group may keep it open.
 */
const CLOSE_MS = 1000;

/**
 * For each command, the kinds of bugs that its runs could show. This is cached,
 * because inspecting the processes blocks the thread, and so all other runs.
 */
const coverages = new Map<string, Coverage>();

/**
 * A running program. Signals reach all processes that it starts, and those end
 * with it.
 */
export class LineProcess implements NodeProcess {
  /**
   * Resolves when the process has ended and all of its output has been read.
   */
  readonly exited: Promise<ProcessExit>;
  readonly pid: number;
  readonly #child: ChildProcess;
  readonly #tree: ProcessTree;
  readonly #stdin: Streams["stdin"];
  readonly #output: ProcessOutput;
  readonly #holdMs: LineProcessOptions["holdMs"];
  readonly #onLoop: ProcessOptions["onLoop"];
  readonly #kill: () => void;
  #outputBytes = 0;
  /** The lines that wait for the next write to stdin. */
  #unsent = "";
  /** Whether the process has exited, and its output is no longer read. */
  #hasEnded = false;

  private constructor(
    child: ChildProcess,
    pid: number,
    { stdin, stdout, stderr }: Streams,
    options: LineProcessOptions,
  ) {
    this.pid = pid;
    this.#child = child;
    this.#holdMs = options.holdMs;
    this.#onLoop = options.onLoop;
    this.#kill = options.kill ?? (() => this.signal("SIGKILL"));
    this.#tree = system.treeOf(child);
    const output = new ProcessOutput(options);
    this.#output = output;
    stdout.on("data", (bytes: Uint8Array) => {
      this.#outputBytes += bytes.length;
      output.stdout(bytes);
    });
    stdout.once("end", () => output.endStdout());
    stderr.on("data", (bytes: Uint8Array) => output.stderr(bytes));
    this.#stdin = stdin;
    stdin.on("error", () => {}); // the process has closed its input, or has ended
    const allRead = Promise.all(
      [stdout, stderr].map((stream) =>
        new Promise((resolve) => stream.once("end", resolve))
      ),
    );
    this.exited = this.#awaitEnd(allRead, options.onExit);
  }

  /**
   * Waits for the process to exit, then kills its children and closes its
   * output.
   */
  async #awaitEnd(
    allRead: Promise<unknown>,
    onExit: ProcessOptions["onExit"],
  ): Promise<ProcessExit> {
    const exit = await new Promise<ProcessExit>((resolve) => {
      this.#child.once("exit", (code, signal) => resolve({ code, signal }));
    });
    this.#kill();
    await waitAtMost(CLOSE_MS, allRead);
    this.#hasEnded = true;
    const released = this.#tree.release();
    this.#output.close();
    onExit?.(exit);
    await released;
    return exit;
  }

  /**
   * Starts a program.
   *
   * @param options The program, and what happens with its output.
   * @throws {Error} It can't be started.
   */
  static async start(options: LineProcessOptions): Promise<LineProcess> {
    const { cwd, probe, isPiped } = options;
    const command = { file: options.file, args: options.args ?? [] };
    const { file, args } = isPiped ? system.piped(command) : command;
    const env = variablesFor({ ...process.env, ...options.env });
    const { child, streams } = system.spawn(file, args, {
      env: probe?.variables(env) ?? env,
      cwd,
    });
    return await new Promise((resolve, reject) => {
      child.once("error", reject);
      // Without a pid, the start has failed, and the "error" event follows.
      if (child.pid !== undefined) {
        resolve(new LineProcess(child, child.pid, streams, options));
      }
    });
  }

  /** The latest lines of the process's stderr. */
  get log(): readonly string[] {
    return this.#output.log;
  }

  /**
   * The size of the input that doesn't fit into the process's pipe yet, in
   * bytes, approximately.
   */
  get unread(): number {
    return this.#stdin.writableLength + this.#unsent.length;
  }

  /** The text in the process's stdout since the last line break. */
  get unfinished(): string {
    return this.#output.unfinished;
  }

  /**
   * Writes a line to the process's stdin. All lines of one turn of the event
   * loop are written together, and so are all lines during `holdMs`.
   *
   * @param line The line, without a line break.
   */
  send(line: string): void {
    if (this.#unsent === "") {
      const ms = Math.round(this.#holdMs?.() ?? 0);
      if (ms > 0) setTimeout(() => this.#write(), ms);
      else queueMicrotask(() => this.#write());
    }
    this.#unsent += line + "\n";
  }

  /**
   * Closes the process's stdin. Most programs then flush their output and end.
   */
  endInput(): void {
    this.#write();
    this.#stdin.end();
  }

  #write(): void {
    const text = this.#unsent;
    this.#unsent = "";
    if (text !== "" && this.#stdin.writable) this.#stdin.write(text);
  }

  /**
   * Sends a signal to the process and to all that it has started.
   *
   * @param name The signal, such as "SIGSTOP".
   */
  signal(name: NodeJS.Signals): void {
    this.#tree.signal(name);
  }

  /** Returns the kinds of bugs that runs of this program could show. */
  coverage(): Coverage {
    const { spawnfile, spawnargs } = this.#child;
    const command = [spawnfile, ...spawnargs].join(" ");
    return getOrInsert(coverages, command, () => findTreeCoverage(this.#tree));
  }

  /** Signals the memory probes inside the process to write their reports. */
  askProbe(): void {
    signalRuntimes(this.#tree, "probe");
  }

  /**
   * Makes the process's runtime print the stacks of its threads to its log.
   * Calls `onLoop` if the process computes without sending anything.
   */
  async dumpStacks(): Promise<void> {
    if (this.#hasEnded) return;
    const bytesBefore = this.#outputBytes;
    const busy = await findBusyPrinters(this.#tree);
    if (this.#hasEnded) return; // the process has ended meanwhile
    const isSignalled = signalRuntimes(this.#tree, "stacks", busy);
    if (!isSignalled) return;
    // A node that still sends messages may only be working off a backlog.
    const isSilent = this.#outputBytes === bytesBefore;
    if (busy.size > 0 && isSilent) this.#onLoop?.();
    // Java prints its stacks to stdout, so treat that as the log.
    this.#output.divert();
    await waitAtMost(DUMP_MS, this.exited);
  }

  /**
   * Ends the process: by SIGTERM and the end of its input, then by SIGKILL.
   * Windows has no SIGTERM.
   *
   * @param graceMs The time after which the process is killed.
   */
  async stop(graceMs: number = GRACE_MS): Promise<ProcessExit> {
    this.signal("SIGCONT"); // a paused process would not notice SIGTERM
    this.signal("SIGTERM");
    this.#stdin.end();
    const killing = setTimeout(() => this.#kill(), graceMs);
    const exit = await this.exited;
    clearTimeout(killing);
    return exit;
  }
}

async function waitAtMost(ms: number, event: Promise<unknown>): Promise<void> {
  const timeout = Promise.withResolvers<void>();
  const timer = setTimeout(timeout.resolve, ms);
  await Promise.race([event, timeout.promise]);
  clearTimeout(timer);
}
