/** The standard streams of a child process, as real pipes. */
import { execFileSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, rmSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import type { Spawn, Spawned, Streams } from "./interface.ts";

/**
 * Starts a child with pipes. Node.js would give it sockets, on which a program
 * can't open `/dev/stderr`, so there the pipes are named ones.
 */
export function withPipes(spawn: Spawn): Spawned {
  const hasSockets = !("deno" in process.versions || "bun" in process.versions);
  const pipes = hasSockets ? namedPipes() : undefined;
  if (pipes === undefined) {
    const child = spawn("pipe");
    return { child, streams: child as Streams };
  }
  const { stdin, stdout, stderr } = pipes;
  const theirs = [stdin.read, stdout.write, stderr.write];
  const streams = {
    stdin: new Socket({ fd: stdin.write, readable: false }),
    stdout: new Socket({ fd: stdout.read, writable: false }),
    stderr: new Socket({ fd: stderr.read, writable: false }),
  };
  try {
    const child = spawn(theirs);
    for (const event of ["exit", "error"]) {
      child.once(event, () => streams.stdin.destroy());
    }
    return { child, streams };
  } finally {
    for (const fd of theirs) closeSync(fd);
  }
}

/** The descriptors of a pipe's ends. */
interface Pipe {
  read: number;
  write: number;
}

/** Opens three pipes; `undefined` if the system has no `mkfifo`. */
function namedPipes(): Record<keyof Streams, Pipe> | undefined {
  const dir = mkdtempSync(join(tmpdir(), "gyre-pipes-"));
  try {
    const pathOf = (name: string) => join(dir, name);
    execFileSync("mkfifo", ["0", "1", "2"].map(pathOf), { stdio: "ignore" });
    const open = (name: string): Pipe => ({
      // Opening doesn't wait for a writer. The child's end blocks again once it has started.
      read: openSync(pathOf(name), constants.O_RDONLY | constants.O_NONBLOCK),
      write: openSync(pathOf(name), constants.O_WRONLY),
    });
    return { stdin: open("0"), stdout: open("1"), stderr: open("2") };
  } catch {
    // The file system may also refuse named pipes. Whatever the reason, the
    // caller falls back to the streams of the runtime.
    return undefined;
  } finally {
    rmSync(dir, { recursive: true });
  }
}
