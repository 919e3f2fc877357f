/** The stdin, stdout and stderr of a traced program. They are real pipes. */
import type { GuestHost } from "../guest.ts";
import { errno, libc } from "./libc.ts";
import { ERRNO, FCNTL, OPEN, PIPE_BUF } from "./linux.ts";

/** The capacity of stdout and stderr, in bytes. It takes a tick to notice that one is full. */
const CAPACITY = 1 << 18;
const NEWLINE = Uint8Array.of(10);
const buffer = new Uint8Array(1 << 16);
const BUFFER_SIZE = BigInt(buffer.length);

/** Moves bytes between the pipes and the test, and never blocks. */
export class Streams {
  /** The program's ends of the pipes. */
  readonly theirs: readonly number[];
  #stdin: number | undefined;
  readonly #stdout: number;
  readonly #stderr: number;
  readonly #host: GuestHost;
  /** The input that doesn't fit into its pipe yet. */
  readonly #unwritten: Uint8Array[] = [];
  #endsInput = false;

  constructor(host: GuestHost) {
    const [stdin, stdout, stderr] = [pipe(), pipe(), pipe()];
    this.theirs = [stdin.read, stdout.write, stderr.write];
    this.#stdin = stdin.write;
    this.#stdout = stdout.read;
    this.#stderr = stderr.read;
    this.#host = host;
    libc.fcntl(this.#stdout, FCNTL.SETPIPE_SZ, CAPACITY);
    libc.fcntl(this.#stderr, FCNTL.SETPIPE_SZ, CAPACITY);
  }

  /** Closes the program's ends here, and waits for the line of the shell that starts it. */
  awaitShell(): void {
    for (const fd of this.theirs) libc.close(fd);
    while (libc.read(this.#stdout, buffer, 1n) < 0 && errno() === ERRNO.EINTR);
    for (const fd of [this.#stdin!, this.#stdout, this.#stderr]) {
      libc.fcntl(fd, FCNTL.SETFL, OPEN.NONBLOCK);
    }
  }

  /** Tells the shell to start the program. */
  releaseShell(): void {
    this.write(NEWLINE);
  }

  write(bytes: Uint8Array): void {
    this.#unwritten.push(bytes);
    this.fillInput();
  }

  endInput(): void {
    this.#endsInput = true;
    this.fillInput();
  }

  /** Writes as much input as fits. Returns whether there was any. */
  fillInput(): boolean {
    let hasMoved = false;
    for (
      let bytes;
      this.#stdin !== undefined && (bytes = this.#unwritten[0]);
    ) {
      const count = libc.write(this.#stdin, bytes, BigInt(bytes.length));
      if (count < 0) return hasMoved;
      hasMoved = true;
      if (count === bytes.length) this.#unwritten.shift();
      else this.#unwritten[0] = bytes.subarray(count);
    }
    if (!this.#endsInput || this.#stdin === undefined) return hasMoved;
    libc.close(this.#stdin);
    this.#stdin = undefined;
    return true;
  }

  /** Passes on its stdout. Returns whether the pipe may have been full. */
  drainOutput(): boolean {
    return drain(this.#stdout, this.#host.output);
  }

  /** Passes on its stderr. Returns whether the pipe may have been full. */
  drainLog(): boolean {
    return drain(this.#stderr, this.#host.log);
  }

  close(): void {
    for (const fd of [this.#stdin, this.#stdout, this.#stderr]) {
      if (fd !== undefined) libc.close(fd);
    }
  }
}

function drain(fd: number, take: (bytes: Uint8Array) => void): boolean {
  let total = 0;
  for (let count = buffer.length; count === buffer.length; total += count) {
    count = Math.max(0, libc.read(fd, buffer, BUFFER_SIZE));
    if (count > 0) take(buffer.subarray(0, count));
  }
  return total >= PIPE_BUF;
}

function pipe(): { read: number; write: number } {
  const fds = new Int32Array(2);
  if (libc.pipe2(fds, OPEN.CLOEXEC) !== 0) {
    throw new Error("Gyre has too many open files: raise ulimit -n");
  }
  return { read: fds[0]!, write: fds[1]! };
}
