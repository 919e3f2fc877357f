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
import { patient, plainEventLoop } from "./runtime.ts";
import { socketInput, socketOutput } from "./sockets.ts";

/** The command-line arguments, without the program's name. */
export const args: readonly string[] = globalThis.Deno?.args;
/** The default input. */
export const stdin: Input = globalThis.Deno?.stdin;
/** The default output. */
export const stdout: Output = globalThis.Deno?.stdout;
/** The default log output. */
export const stderr: Output = patient((bytes) => Deno.stderr.write(bytes));

/**
 * `Deno.stdin` and `Deno.stdout` use another thread for each call, which takes
 * half of the time if messages come one at a time. Sockets on the same pipes
 * don't, and save about 50 µs per message. But loading `node:net` takes 30 ms, so
 * it is loaded only after this number of small reads.
 */
const SMALL_READS = 500;
/** A read of fewer bytes is small. */
const SMALL_BYTES = 4096;

/**
 * Wraps `Deno.stdin` and `Deno.stdout`, so that they become sockets once
 * messages come one at a time. They remain as they are if they are not pipes,
 * and before Deno 2.9. Loading `node:net` blocks the event loop once for 15 to
 * 50 ms. After that the pipes are non-blocking (`O_NONBLOCK`), also for other
 * processes that share them.
 */
export function quicker(
  input: Input,
  output: Output,
): { input: Input; output: Output } {
  if (input !== Deno.stdin || output !== Deno.stdout) return { input, output };
  let net: typeof Net | undefined;
  let smallReads = 0;
  function note(count: number | null): void {
    if (count === null || count >= SMALL_BYTES) return;
    if (++smallReads < SMALL_READS) return;
    Promise.all([import("node:net"), import("node:process")]).then(
      ([loaded, { nextTick }]) => {
        net = loaded;
        tick = nextTick;
      },
    );
  }
  return {
    input: {
      get prompt() {
        return input !== Deno.stdin;
      },
      read(buffer) {
        // Only between two reads: a pending one would take the next input.
        if (net !== undefined && input === Deno.stdin) {
          try {
            const { Socket } = net;
            input = socketInput((options) => new Socket(options));
          } catch {
            net = undefined;
          }
        }
        const reading = input.read(buffer);
        if (smallReads < SMALL_READS) reading.then(note, () => {});
        return reading;
      },
    },
    output: {
      write(bytes) {
        if (
          net !== undefined && input !== Deno.stdin && output === Deno.stdout
        ) {
          try {
            output = pipeOutput(net);
          } catch {
            net = undefined;
          }
        }
        return output.write(bytes);
      },
    },
  };
}

/**
 * A pipe accepts a write of up to this size completely or not at all. A larger
 * one `Deno.stdout` may write partially without reporting it.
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
        try { // half of the CPU of the socket's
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

/**
 * `process.nextTick`, which calls a function before the next read. `node:process`
 * takes 40 ms to load, so it is loaded together with `node:net`.
 */
let tick: ((fn: () => void) => void) | undefined;

/** Deno's event loop. */
export const eventLoop: EventLoop = {
  ...plainEventLoop,
  settled(fn) {
    if (tick === undefined) plainEventLoop.settled(fn);
    else queueMicrotask(() => tick!(fn)); // directly, it could run before promise callbacks
  },
};
