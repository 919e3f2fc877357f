/** NATS servers, clusters and clients for the tests of `gyre up`. */
import { TextLineStream } from "@std/streams/text-line-stream";
import { assert } from "@std/assert";
import { fileURLToPath } from "node:url";
import { type AnyNode, Node } from "../../../lib/mod.ts";
import { LineProcess } from "../../../lib/tools/process/line_process.ts";
import { findServer } from "../../../lib/tools/up/server.ts";
import {
  type ClusterOptions,
  connect,
} from "../../../lib/protocols/nats/node.ts";
import { root } from "../../support/root.ts";

/** A directory for the files of the tests. */
export const temporary: string = Deno.makeTempDirSync({ prefix: "gyre-nats-" });
addEventListener("unload", () => {
  Deno.removeSync(temporary, { recursive: true });
});

/** Whether there is a real server to test with. */
export const hasServer: boolean = findServer() !== undefined;

/** Defines a test that needs a server. Without one it is skipped, or fails in CI. */
export function test(name: string, fn: () => Promise<void>): void {
  Deno.test({ name, fn, ignore: !hasServer && Deno.env.get("CI") !== "true" });
}

/** A node of `lin-kv` that also returns the state of its Raft. */
export const KV: readonly string[] = [
  ...[Deno.execPath(), "run", "--no-check", "-A"],
  fileURLToPath(new URL("nodes/kv.ts", import.meta.url)),
];

/** Asserts that a text matches a pattern. */
export function assertMatch(text: string, pattern: RegExp): void {
  assert(pattern.test(text), `${text} doesn't match ${pattern}`);
}

/** Each reserves the port 10,000 above its own, as tests that run in parallel may choose the same. */
const claims: Deno.Listener[] = [];

/** Returns an unused address of this machine, outside of the range of outgoing connections. */
export function freeAddress(): string {
  const hostname = "127.0.0.1";
  for (;;) {
    const port = 22_000 + Math.floor(Math.random() * 10_000);
    try {
      claims.push(Deno.listen({ hostname, port: port - 10_000 }));
      Deno.listen({ hostname, port }).close();
      return `${hostname}:${port}`;
    } catch (error) {
      if (!(error instanceof Deno.errors.AddrInUse)) throw error;
    }
  }
}

/** Options of a command. */
interface CommandOptions {
  /** Environment variables. */
  env?: Record<string, string>;
  /** The working directory; by default a new one. */
  cwd?: string;
  /** A compiled `gyre` to run in place of the source. */
  binary?: string | undefined;
}

/** How long a command may take to end by itself or to print a line, in ms. */
const COMMAND_MS = 30_000;

const MAIN = fileURLToPath(new URL("main.ts", root));

function gyre(
  args: readonly string[],
  { binary, ...options }: Deno.CommandOptions & CommandOptions = {},
) {
  return new Deno.Command(binary ?? Deno.execPath(), {
    args: binary ? [...args] : ["run", "--no-check", "-A", MAIN, ...args],
    // A new directory has no data of an earlier cluster.
    cwd: Deno.makeTempDirSync({ dir: temporary }),
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
    ...options,
  });
}

/** Runs `gyre` to its end. */
export async function output(
  args: readonly string[],
  options?: CommandOptions,
): Promise<{ code: number; stdout: string; stderr: string }> {
  const { code, stdout, stderr } = await gyre(args, {
    ...options,
    signal: AbortSignal.timeout(COMMAND_MS),
  }).output();
  const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes).trim();
  return { code, stdout: text(stdout), stderr: text(stderr) };
}

/** All processes with their parents, without those that have ended. */
async function processes(): Promise<Map<number, number>> {
  const { stdout } = await new Deno.Command("ps", {
    args: ["-eo", "pid=,ppid=,state="],
  }).output();
  const lines = new TextDecoder().decode(stdout).trim().split("\n");
  return new Map(
    lines.map((line) => line.trim().split(/\s+/))
      .filter(([, , state]) => state !== "Z")
      .map(([pid, parent]) => [Number(pid), Number(parent)]),
  );
}

/** Returns the direct and indirect child processes of a process. */
export async function descendants(pid: number): Promise<number[]> {
  const all = [...await processes()];
  const found = [pid];
  for (const parent of found) {
    found.push(...all.filter(([, of]) => of === parent).map(([pid]) => pid));
  }
  return found.slice(1);
}

/** Returns the processes that still run. */
export async function running(pids: readonly number[]): Promise<number[]> {
  const all = await processes();
  return pids.filter((pid) => all.has(pid));
}

/** A running `gyre up`, whose lines can be awaited. */
export class Up implements AsyncDisposable {
  readonly lines: string[] = [];
  readonly #process: Deno.ChildProcess;
  readonly #reading: Promise<void>;
  #changed = Promise.withResolvers<void>();

  constructor(args: readonly string[], options?: CommandOptions) {
    this.#process = gyre(["up", ...args], options).spawn();
    const { stdout, stderr } = this.#process;
    this.#reading = Promise.all([stdout, stderr].map((one) => this.#read(one)))
      .then(() => {
        this.#changed.reject(new Error(`ended:\n${this.lines.join("\n")}`));
        this.#changed.promise.catch(() => {});
      });
  }

  /** Starts a cluster, and waits until its nodes are ready. */
  static async start(args: readonly string[], options?: CommandOptions) {
    const up = new Up(args, options);
    await up.line(/^ask /);
    return up;
  }

  get pid(): number {
    return this.#process.pid;
  }

  async #read(stream: ReadableStream<Uint8Array<ArrayBuffer>>) {
    const lines = stream.pipeThrough(new TextDecoderStream())
      .pipeThrough(new TextLineStream());
    for await (const line of lines) {
      this.lines.push(line);
      this.#changed.resolve();
      this.#changed = Promise.withResolvers();
    }
  }

  /** Resolves with the first line from an index that matches. */
  async line(pattern: RegExp, from = 0): Promise<string> {
    // The end of the process makes the wait fail, with its lines.
    const timer = setTimeout(() => this[Symbol.asyncDispose](), COMMAND_MS);
    using _timer = { [Symbol.dispose]: () => clearTimeout(timer) };
    for (;;) {
      const found = this.lines.slice(from).find((line) => pattern.test(line));
      if (found !== undefined) return found;
      await this.#changed.promise;
    }
  }

  /** Pauses or continues it and its nodes. */
  async signalAll(signal: "SIGSTOP" | "SIGCONT"): Promise<void> {
    for (const pid of [this.pid, ...await descendants(this.pid)]) {
      Deno.kill(pid, signal);
    }
  }

  /** Sends a signal, and waits for the end. Returns the exit code. */
  async end(signal: Deno.Signal): Promise<number> {
    this.#process.kill(signal);
    return await this.exitCode();
  }

  /** Waits for the end. */
  async exitCode(): Promise<number> {
    const { code } = await this.#process.status;
    await this.#reading;
    return code;
  }

  async [Symbol.asyncDispose]() {
    try {
      await this.signalAll("SIGCONT"); // a paused one would not end
      await this.end("SIGTERM");
    } catch { /* it has ended */ }
  }
}

/** A NATS server. It ends with this process. */
export class Server implements AsyncDisposable {
  readonly address: string;
  readonly #args: readonly string[];
  #process: LineProcess | undefined;

  private constructor(address: string, args: readonly string[]) {
    this.address = address;
    this.#args = args;
  }

  /** Starts a server with further arguments, and waits until it is ready. */
  static async start(
    args: readonly string[] = [],
    address = freeAddress(),
  ): Promise<Server> {
    const server = new Server(address, args);
    await server.restart();
    return server;
  }

  /** Starts it again at the same address. */
  async restart(): Promise<void> {
    const [host, port] = this.address.split(":") as [string, string];
    const { promise: ready, resolve, reject } = Promise.withResolvers<void>();
    const log: string[] = [];
    this.#process = await LineProcess.start({
      file: findServer() ?? "nats-server",
      args: ["--addr", host, "--port", port, ...this.#args],
      logFile: "/dev/null",
      onLine: () => {},
      onLog(line) {
        log.push(line);
        if (line.includes("Server is ready")) resolve();
      },
      onExit: () => reject(new Error(log.join("\n"))),
    });
    await ready;
  }

  signal(name: "SIGSTOP" | "SIGCONT"): void {
    this.#process!.signal(name);
  }

  async kill(): Promise<void> {
    this.#process!.signal("SIGKILL");
    await this.#process!.exited;
  }

  async [Symbol.asyncDispose]() {
    await this.#process!.stop();
  }
}

/** A client, and its end. */
export interface Client extends AsyncDisposable {
  node: AnyNode;
}

let clients = 0;

/** Connects a client to a cluster. */
export async function client(
  server: string,
  options: Partial<ClusterOptions> = {},
): Promise<Client> {
  const node = new Node();
  const id = `c${Deno.pid}-${clients++}`;
  const log = () => {};
  const membership = await connect(node, { id, server, log, ...options });
  return { node, [Symbol.asyncDispose]: () => membership.close() };
}

/** Maximum time for repetitions, in ms. */
const RETRY_MS = 20_000;

/** Repeats a function until it succeeds. */
export async function retry<T>(fn: () => Promise<T>): Promise<T> {
  for (const end = performance.now() + RETRY_MS;;) {
    try {
      return await fn();
    } catch (error) {
      if (performance.now() > end) throw error;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }
}
