/**
 * Works around a panic of Deno on Windows, which happens if a child closes a
 * pipe just as a read begins (https://github.com/tokio-rs/mio/issues/1819).
 * Gyre keeps its own copy of the child's end of each pipe open, and closes that
 * copy from the main thread, which can't be starting a read at the same moment.
 */
import { randomUUID } from "node:crypto";
import { closeSync, constants, openSync } from "node:fs";
import { createServer } from "node:net";
import { PassThrough, type Readable } from "node:stream";
import type { Spawn, Spawned, Streams } from "./interface.ts";

/** Starts a child with pipes. Its stdout and stderr end no earlier than the child does. */
export function withHeldPipes(spawn: Spawn): Spawned {
  const stdout = "Deno" in globalThis ? openPipe() : undefined;
  const stderr = stdout ? openPipe() : undefined;
  if (stdout === undefined || stderr === undefined) {
    stdout?.close();
    const child = spawn("pipe");
    return { child, streams: child as Streams };
  }
  const close = () => {
    stdout.close();
    stderr.close();
  };
  try {
    const child = spawn(["pipe", stdout.write, stderr.write]);
    // A child that has failed to start emits no "exit".
    child.once(child.pid === undefined ? "error" : "exit", close);
    return {
      child,
      streams: {
        stdin: child.stdin!,
        stdout: stdout.read,
        stderr: stderr.read,
      },
    };
  } catch (error) {
    close();
    throw error;
  }
}

interface Pipe {
  read: Readable;
  /** The descriptor for the child. */
  write: number;
  /** Closes this process's copy of that descriptor. */
  close(): void;
}

/**
 * Opens a named pipe. Returns `undefined` if Deno refuses, as it does unless it
 * has all permissions.
 */
function openPipe(): Pipe | undefined {
  const path = `\\\\.\\pipe\\gyre-${randomUUID()}`;
  const read = new PassThrough();
  const server = createServer((socket) => {
    server.close();
    socket.on("error", () => read.end()).pipe(read);
  });
  server.on("error", () => {}); // `openSync` below reports the failure
  try {
    server.listen(path);
    const write = openSync(path, constants.O_WRONLY);
    return { read, write, close: () => closeSync(write) };
  } catch {
    // Whatever the reason, the caller can do without this kind of pipe.
    server.close();
    return undefined;
  }
}
