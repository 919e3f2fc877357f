/**
 * Deno's standard streams, memory, signals and event loop. Other runtimes load
 * this module without using it: a dynamic import would take Deno 20 ms, a
 * quarter of the start.
 */
import type * as Net from "node:net";
import { deferred } from "../../util/deferred.ts";
import type { EventLoop } from "./event_loop.ts";
import type { Input } from "./inbox.ts";
import type { Output } from "./outbox.ts";
import { plainEventLoop, retryWhileFull } from "./runtime.ts";
import { socketInput, socketOutput } from "./sockets.ts";

// Outside Deno, these three are undefined, and nothing reads them.

/** The command-line arguments, without the program's name. */
export const args: readonly string[] = globalThis.Deno?.args;
/** The default input. */
export const stdin: Input = globalThis.Deno?.stdin;
/** The default output. */
export const stdout: Output = globalThis.Deno?.stdout;
/** The default log output. */
export const stderr: Output = retryWhileFull((bytes) =>
  Deno.stderr.write(bytes)
);

/**
 * `Deno.stdin` and `Deno.stdout` use another thread for each call, which takes
 * half of the time if messages come one at a time. Sockets on the same pipes
 * don't, and save about 50 µs per message. But loading `node:net` takes 30 ms, so
 * it is loaded only after this number of small reads.
 */
const READS_BEFORE_SWITCH = 500;
/** A read of fewer bytes is small. */
const SMALL_BYTES = 4096;

/**
 * `process.nextTick`, which calls a function before the next read. `node:process`
 * takes 40 ms to load, so it is loaded together with `node:net`.
 */
let loadedNextTick: ((fn: () => void) => void) | undefined;

/**
 * Wraps `Deno.stdin` and `Deno.stdout`, so that they become sockets once
 * messages come one at a time. They remain as they are if they are not pipes,
 * and before Deno 2.9. Loading `node:net` blocks the event loop once for 15 to
 * 50 ms. After that the pipes are non-blocking (`O_NONBLOCK`), also for other
 * processes that share them.
 */
export function speedUpStreams(
  input: Input,
  output: Output,
): { input: Input; output: Output } {
  if (input !== Deno.stdin || output !== Deno.stdout) return { input, output };
  const streams = new SwitchingStreams();
  return { input: streams, output: streams };
}

/** Stdin and stdout, which switch to sockets after {@linkcode READS_BEFORE_SWITCH}. */
class SwitchingStreams implements Input, Output {
  /** Undefined until it is loaded, and again if a stream can't be a socket. */
  #net: typeof Net | undefined;
  #socketInput: Input | undefined;
  #socketOutput: Output | undefined;
  #smallReads = 0;

  get prompt(): boolean {
    return this.#socketInput !== undefined;
  }

  read(buffer: Uint8Array): Promise<number | null> {
    // The switch happens between two reads, because a pending one would take the next input.
    this.#socketInput ??= this.#tryToOpen(pipeInput);
    const reading = (this.#socketInput ?? Deno.stdin).read(buffer);
    if (this.#smallReads < READS_BEFORE_SWITCH) {
      // The caller handles a failed read.
      reading.then((bytes) => this.#countRead(bytes), () => {});
    }
    return reading;
  }

  write(bytes: Uint8Array): Promise<number> {
    if (this.#socketInput) this.#socketOutput ??= this.#tryToOpen(pipeOutput);
    return (this.#socketOutput ?? Deno.stdout).write(bytes);
  }

  #countRead(bytes: number | null): void {
    if (bytes === null || bytes >= SMALL_BYTES) return;
    this.#smallReads++;
    if (this.#smallReads === READS_BEFORE_SWITCH) this.#loadModules();
  }

  async #loadModules(): Promise<void> {
    const [net, process] = await Promise.all([
      import("node:net"),
      import("node:process"),
    ]);
    this.#net = net;
    loadedNextTick = process.nextTick;
  }

  #tryToOpen<Stream>(open: (net: typeof Net) => Stream): Stream | undefined {
    if (this.#net === undefined) return undefined;
    try {
      return open(this.#net);
    } catch { // it is no pipe, or Deno is too old
      this.#net = undefined;
      return undefined;
    }
  }
}

function pipeInput({ Socket }: typeof Net): Input {
  return socketInput((options) => new Socket(options));
}

/**
 * A pipe accepts a write of up to this size completely or not at all. `Deno.stdout`
 * may write only a part of a larger one, without reporting that.
 */
const ATOMIC_BYTES = 512;

/** Writes to stdout without blocking. */
function pipeOutput({ Socket }: typeof Net): Output {
  const socket = new Socket({ fd: 1, readable: false }); // stdout does not block from now on
  const isPipe = socket.remoteAddress === undefined;
  const { write } = socketOutput(socket);
  return {
    async write(bytes) {
      if (isPipe && bytes.length <= ATOMIC_BYTES) {
        try { // this needs half the CPU time of a write to the socket
          return Deno.stdout.writeSync(bytes);
        } catch (error) {
          if (!(error instanceof Deno.errors.WouldBlock)) throw error;
        }
      }
      return await write(bytes);
    },
  };
}

/** Memory used by the process, as `ps` shows it, and by V8's heap including garbage, in bytes. */
export function memoryUsage(): { rss: number; heapUsed: number } {
  return Deno.memoryUsage();
}

/** Listens for signals that end the process, until `stop`. `received` resolves with the name of the first. */
export function onSignals(): { received: Promise<string>; stop: () => void } {
  const names: Deno.Signal[] = Deno.build.os === "windows"
    ? ["SIGINT"]
    : ["SIGINT", "SIGTERM"];
  const { promise, resolve } = deferred<string>();
  const listeners = names.map((name) => [name, () => resolve(name)] as const);
  for (const [name, fn] of listeners) Deno.addSignalListener(name, fn);
  return {
    received: promise,
    stop: () => {
      for (const [name, fn] of listeners) Deno.removeSignalListener(name, fn);
    },
  };
}

/** Deno's event loop. */
export const eventLoop: EventLoop = {
  ...plainEventLoop,
  settled(fn) {
    const nextTick = loadedNextTick;
    if (nextTick === undefined) return plainEventLoop.settled(fn);
    // `nextTick` runs after all promise callbacks only if one of them calls it.
    queueMicrotask(() => nextTick(fn));
  },
};
