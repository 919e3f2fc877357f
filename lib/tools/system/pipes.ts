/** The standard streams of a child process, as real pipes. */
import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, rmSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import type { Spawn, Spawned, Streams } from "./interface.ts";

/**
 * Starts a child with pipes. Node.js would give the child sockets, with which a
 * program can't open `/dev/stderr`, so named pipes are used in Node.js.
 */
export function withPipes(spawn: Spawn): Spawned {
  const hasSockets = !("deno" in process.versions || "bun" in process.versions);
  const pipes = hasSockets ? openNamedPipes() : undefined;
  if (pipes === undefined) {
    const child = spawn("pipe");
    return { child, streams: child as Streams };
  }
  const { stdin, stdout, stderr } = pipes;
  const childEnds = [stdin.read, stdout.write, stderr.write];
  const streams = {
    stdin: new Socket({ fd: stdin.write, readable: false }),
    stdout: new Socket({ fd: stdout.read, writable: false }),
    stderr: new Socket({ fd: stderr.read, writable: false }),
  };
  try {
    const child = spawn(childEnds);
    for (const event of ["exit", "error"]) {
      child.once(event, () => streams.stdin.destroy());
    }
    return { child, streams };
  } finally {
    for (const fd of childEnds) closeSync(fd);
  }
}

/** The descriptors of a pipe's ends. */
interface Pipe {
  read: number;
  write: number;
}

/** Opens three named pipes, or returns `undefined` if that fails. */
export function openNamedPipes(): Record<keyof Streams, Pipe> | undefined {
  const dir = mkdtempSync(join(tmpdir(), "gyre-pipes-"));
  const opened: number[] = [];
  const openEnd = (name: string, flags: number): number => {
    const fd = openSync(join(dir, name), flags);
    opened.push(fd);
    return fd;
  };
  const openPipe = (name: string): Pipe => ({
    // With O_NONBLOCK, opening doesn't wait for a writer. Spawning the child
    // makes its end of the pipe blocking again.
    read: openEnd(name, constants.O_RDONLY | constants.O_NONBLOCK),
    write: openEnd(name, constants.O_WRONLY),
  });
  try {
    const paths = ["0", "1", "2"].map((name) => join(dir, name));
    execFileSync("mkfifo", paths, { stdio: "ignore" });
    return {
      stdin: openPipe("0"),
      stdout: openPipe("1"),
      stderr: openPipe("2"),
    };
  } catch {
    // `mkfifo` may be missing, or the file system may refuse named pipes.
    // Whatever the reason, the caller falls back to the streams of the runtime.
    for (const fd of opened) closeSync(fd);
    return undefined;
  } finally {
    rmSync(dir, { recursive: true });
  }
}
