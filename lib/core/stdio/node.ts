/** The standard streams, memory, signals and event loop of Node.js and Bun. */
import * as fs from "node:fs";
import * as net from "node:net";
import process from "node:process";
import * as tty from "node:tty";
import type { EventLoop } from "./event_loop.ts";
import type { Input } from "./inbox.ts";
import type { Output } from "./outbox.ts";
import {
  type MemoryUsage,
  plainEventLoop,
  retryUntilReady,
} from "./runtime.ts";
import { socketInput, type SocketOptions, socketOutput } from "./sockets.ts";

const STDIN_FD = 0;
const STDOUT_FD = 1;
const STDERR_FD = 2;

const { Bun } = globalThis as { Bun?: { gc(isSynchronous: boolean): void } };
/** In Bun, a socket on a file descriptor receives nothing. */
const CAN_USE_SOCKETS = Bun === undefined;

/** The command-line arguments, without the program's name. */
export const args: readonly string[] = process.argv.slice(2);

let input: Input | undefined;
/**
 * The default input. It is opened lazily, because a program may never read it.
 */
export const stdin: Input = {
  // Whether reads complete on the main thread is unknown until the first read.
  get prompt() {
    return input?.prompt ?? false;
  },
  read(buffer) {
    input ??= openInput();
    return input.read(buffer);
  },
};

let output: Output | undefined;
/** The default output. It is opened by the first write. */
export const stdout: Output = {
  write(bytes) {
    output ??= openOutput();
    return output.write(bytes);
  },
};

/** The default log output. */
export const stderr: Output = fileOutput(STDERR_FD);

function openInput(): Input {
  try {
    if (CAN_USE_SOCKETS) return socketInput(openInputSocket);
  } catch {
    // Stdin is not a pipe, a socket or a terminal, so fall back to file I/O.
  }
  return fileInput(STDIN_FD);
}

function openOutput(): Output {
  try {
    if (CAN_USE_SOCKETS) {
      return socketOutput(
        new net.Socket({ fd: STDOUT_FD, readable: false, writable: true }),
      );
    }
  } catch {
    // Stdout is not a pipe or a socket, so fall back to file I/O.
  }
  return fileOutput(STDOUT_FD);
}

/** Opens a pipe, a socket or a terminal as a socket. */
function openInputSocket(
  options: SocketOptions,
): net.Socket {
  return tty.isatty(options.fd)
    ? new tty.ReadStream(options.fd, options)
    : new net.Socket(options);
}

/** Reads a file descriptor on a background thread. */
function fileInput(fd: number): Input {
  function read(buffer: Uint8Array): Promise<number | null> {
    return new Promise((resolve, reject) =>
      fs.read(fd, buffer, 0, buffer.length, null, (error, count) => {
        if (error) reject(error);
        else resolve(count === 0 ? null : count); // `null` ends the input
      })
    );
  }
  return { read: (buffer) => retryUntilReady(() => read(buffer)) };
}

/** Writes to a file descriptor on a background thread. */
function fileOutput(fd: number): Output {
  function write(bytes: Uint8Array): Promise<number> {
    return new Promise((resolve, reject) =>
      fs.write(fd, bytes, (error, count) => {
        if (error) reject(error);
        else resolve(count);
      })
    );
  }
  return { write: (bytes) => retryUntilReady(() => write(bytes)) };
}

/** Memory used by the process and its heap, in bytes. */
export function memoryUsage(): MemoryUsage {
  return process.memoryUsage();
}

/** Collects all garbage in Bun, which does not use V8. */
export const collectGarbage: (() => void) | undefined = Bun
  ? () => Bun.gc(true)
  : undefined;

/**
 * Listens for termination signals until `stop` is called. `received` resolves
 * with the name of the first signal.
 */
export function onSignals(): { received: Promise<string>; stop: () => void } {
  const names = ["SIGINT", "SIGTERM"] as const;
  const { promise, resolve } = Promise.withResolvers<string>();
  for (const name of names) process.on(name, resolve);
  return {
    received: promise,
    stop: () => {
      for (const name of names) process.off(name, resolve);
    },
  };
}

/** The event loop of Node.js or Bun. */
export const eventLoop: EventLoop = {
  ...plainEventLoop,
  // When `nextTick` is called from a microtask, its callback runs after the
  // microtask queue has drained.
  afterMicrotasks: (fn) => queueMicrotask(() => process.nextTick(fn)),
};
