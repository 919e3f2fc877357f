/** The process of a node, whose unread input is limited. */
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import type { Readable } from "node:stream";
import { guard, isPosix, release } from "../process/guard.ts";
import type {
  LineProcessOptions,
  ProcessExit,
} from "../process/line_process.ts";

/** The most input that is kept for a node that doesn't read it, in MiB. */
export const MAX_UNREAD_MIB = 16;
/** How long a process may take to end after SIGTERM, and its output to close after its end, in ms. */
const GRACE_MS = 300;

type Options = Required<Omit<LineProcessOptions, "cwd" | "logFile">>;

/** A program in a process group of its own, which never outlives this process. */
export class NodeProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #exited: Promise<void>;
  /** Lines to write together, at the end of this turn of the event loop. */
  #unsent = "";

  private constructor(child: ChildProcessWithoutNullStreams, options: Options) {
    this.#child = child;
    guard(this.pid);
    child.stdin.on("error", () => {}); // it has closed its input, or has ended
    readLines(child.stdout, options.onLine);
    readLines(child.stderr, options.onLog);
    this.#exited = this.#end().then(options.onExit);
  }

  /**
   * Starts a program.
   *
   * @throws {Error} It can't be started.
   */
  static async start(options: Options): Promise<NodeProcess> {
    const env = { ...process.env, NO_COLOR: "1" };
    const settings = { env, detached: isPosix, windowsHide: true };
    const child = spawn(options.file, options.args, settings);
    if (child.pid === undefined) throw (await once(child, "error"))[0];
    return new NodeProcess(child, options);
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** Writes a line to its stdin. Returns `false` if the line is dropped. */
  send(line: string): boolean {
    const { stdin } = this.#child;
    const unread = stdin.writableLength + this.#unsent.length;
    if (unread > MAX_UNREAD_MIB * 2 ** 20) return false;
    if (this.#unsent === "") {
      queueMicrotask(() => {
        if (stdin.writable) stdin.write(this.#unsent);
        this.#unsent = "";
      });
    }
    this.#unsent += `${line}\n`;
    return true;
  }

  /** Ends the process: by SIGTERM and the end of its input, then by SIGKILL. */
  async stop(): Promise<void> {
    this.#signal("SIGCONT", "SIGTERM");
    this.#child.stdin.end();
    const timer = setTimeout(() => this.#signal("SIGKILL"), GRACE_MS);
    await this.#exited.finally(() => clearTimeout(timer));
  }

  async #end(): Promise<ProcessExit> {
    const closed = once(this.#child, "close");
    const [code, signal] = await once(this.#child, "exit");
    this.#signal("SIGKILL"); // the processes that it has started
    const late = once(AbortSignal.timeout(GRACE_MS), "abort");
    await Promise.race([closed, late]);
    release(this.pid);
    return { code, signal };
  }

  #signal(...names: NodeJS.Signals[]): void {
    try {
      if (!isPosix) this.#child.kill();
      else for (const name of names) process.kill(-this.pid, name);
    } catch {
      // All of them have ended.
    }
  }
}

/** Passes on the lines of a stream that aren't empty. `node:readline` would also split JSON at U+2028. */
function readLines(stream: Readable, onLine: (line: string) => void): void {
  let rest = "";
  const take = (text: string) => {
    const lines = text.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop()!;
    for (const line of lines.map((one) => one.trimEnd())) {
      if (line) onLine(line);
    }
  };
  stream.setEncoding("utf8").on("data", take).on("end", () => take("\n"));
}
