/**
 * Deno's standard streams, memory, signals and event loop. This module is
 * imported statically, so it must also load in other runtimes. A dynamic import
 * would cost Deno 20 ms, a quarter of its startup time.
 */
import type * as Net from "node:net";
import { ATOMIC_WRITE_BYTES, WaitingStreams } from "./deno_pipes.ts";
import type { EventLoop } from "./event_loop.ts";
import type { Input } from "./inbox.ts";
import type { Output } from "./outbox.ts";
import {
  type MemoryUsage,
  plainEventLoop,
  retryUntilReady,
} from "./runtime.ts";
import { socketInput, socketOutput } from "./sockets.ts";

// Outside Deno, `args`, `stdin` and `stdout` are undefined and never used.

/** The command-line arguments, without the program's name. */
export const args: readonly string[] = globalThis.Deno?.args;
/** The default input. */
export const stdin: Input = globalThis.Deno?.stdin;
/** The default output. */
export const stdout: Output = globalThis.Deno?.stdout;
/** The default log output. */
export const stderr: Output = {
  write: (bytes) => retryUntilReady(() => Deno.stderr.write(bytes)),
};

/**
 * The number of small reads after which stdin and stdout switch to sockets.
 *
 * `Deno.stdin` and `Deno.stdout` hand each call to a background thread, which
 * accounts for half of the time when messages arrive one by one. Sockets on the
 * same pipes avoid the thread, and save about 50 µs per message. However,
 * loading `node:net` takes 30 ms, which only pays off for a busy node.
 */
const SMALL_READS_BEFORE_SWITCH = 500;
/** A read counts as small if it returns fewer bytes than this. */
const SMALL_READ_BYTES = 4096;

/**
 * `process.nextTick`, which calls a function before the next read. `node:process`
 * takes 40 ms to load, so it is loaded together with `node:net`.
 */
let loadedNextTick: ((fn: () => void) => void) | undefined;

/**
 * Wraps `Deno.stdin` and `Deno.stdout`, so that they wait for non-blocking pipes,
 * and switch to sockets after many small reads. Other streams are returned unchanged. The switch requires
 * pipes, and Deno 2.9 or later.
 *
 * Loading `node:net` blocks the event loop once, for 15 to 50 ms. The switch
 * makes the pipes non-blocking (`O_NONBLOCK`), which also affects other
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

/** Stdin and stdout, which switch to sockets after enough small reads. */
class SwitchingStreams implements Input, Output {
  readonly #denoStreams = new WaitingStreams();
  /** The `node:net` module, once loaded. */
  #netModule: typeof Net | undefined;
  #hasOpenFailed = false;
  #socketInput: Input | undefined;
  #socketOutput: Output | undefined;
  #smallReadCount = 0;

  /** Whether reads complete on the main thread. */
  get prompt(): boolean {
    return this.#socketInput !== undefined;
  }

  read(buffer: Uint8Array): Promise<number | null> {
    // Switch only between reads: a pending read of `Deno.stdin` would consume
    // input that is meant for the socket.
    this.#socketInput ??= this.#tryToOpen(openStdinSocket);
    const reading = (this.#socketInput ?? this.#denoStreams).read(buffer);
    if (this.#smallReadCount < SMALL_READS_BEFORE_SWITCH) {
      // The caller handles a failed read.
      reading.then((byteCount) => this.#countRead(byteCount), () => {});
    }
    return reading;
  }

  write(bytes: Uint8Array): Promise<number> {
    // Stdout switches only after stdin has switched successfully.
    if (this.#socketInput) {
      this.#socketOutput ??= this.#tryToOpen(openStdoutSocket);
    }
    return (this.#socketOutput ?? this.#denoStreams).write(bytes);
  }

  /** Counts small reads, and starts loading the modules at the threshold. */
  #countRead(byteCount: number | null): void {
    if (byteCount === null || byteCount >= SMALL_READ_BYTES) return;
    this.#smallReadCount++;
    if (this.#smallReadCount === SMALL_READS_BEFORE_SWITCH) this.#loadModules();
  }

  async #loadModules(): Promise<void> {
    const [net, process] = await Promise.all([
      import("node:net"),
      import("node:process"),
      // It happens only once, and later it would make the sockets block.
      this.#denoStreams.makeBlocking(),
    ]);
    this.#netModule = net;
    loadedNextTick = process.nextTick;
  }

  #tryToOpen<Stream>(open: (net: typeof Net) => Stream): Stream | undefined {
    if (this.#netModule === undefined || this.#hasOpenFailed) return undefined;
    try {
      return open(this.#netModule);
    } catch { // the stream is not a pipe, or Deno is too old
      this.#hasOpenFailed = true;
      return undefined;
    }
  }
}

function openStdinSocket({ Socket }: typeof Net): Input {
  return socketInput((options) => new Socket(options));
}

/** Writes to stdout without blocking. */
function openStdoutSocket({ Socket }: typeof Net): Output {
  // Opening the socket also makes `Deno.stdout.writeSync` non-blocking.
  const socket = new Socket({ fd: 1, readable: false });
  // Stdout may also be a TCP socket, whose writes are not atomic.
  const isPipe = socket.remoteAddress === undefined;
  const { write } = socketOutput(socket);
  return {
    async write(bytes) {
      // `Deno.stdout` may do a partial write without reporting it.
      if (isPipe && bytes.length <= ATOMIC_WRITE_BYTES) {
        try { // fast path: half the CPU time of a socket write
          return Deno.stdout.writeSync(bytes);
        } catch (error) {
          if (!(error instanceof Deno.errors.WouldBlock)) throw error;
        }
      }
      return await write(bytes);
    },
  };
}

/** Memory used by the process and its heap, in bytes. */
export function memoryUsage(): MemoryUsage {
  return Deno.memoryUsage();
}

/**
 * Listens for termination signals until `stop` is called. `received` resolves
 * with the name of the first signal.
 */
export function onSignals(): { received: Promise<string>; stop: () => void } {
  const names: Deno.Signal[] = Deno.build.os === "windows"
    ? ["SIGINT"]
    : ["SIGINT", "SIGTERM"];
  const { promise, resolve } = Promise.withResolvers<string>();
  const listeners = names.map((name) => ({ name, fn: () => resolve(name) }));
  for (const { name, fn } of listeners) Deno.addSignalListener(name, fn);
  return {
    received: promise,
    stop: () => {
      for (const { name, fn } of listeners) Deno.removeSignalListener(name, fn);
    },
  };
}

/** Deno's event loop. */
export const eventLoop: EventLoop = {
  ...plainEventLoop,
  afterMicrotasks(fn) {
    const nextTick = loadedNextTick;
    if (nextTick === undefined) return plainEventLoop.afterMicrotasks(fn);
    // When `nextTick` is called from a microtask, its callback runs after the
    // microtask queue has drained.
    queueMicrotask(() => nextTick(fn));
  },
};
