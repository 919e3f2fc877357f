/**
 * The stdin, stdout and stderr of a traced program. They are real pipes.
 *
 * A shell starts the program. It first prints an empty line, and then waits for
 * one, so that the tracer can attach in between.
 */
import type { GuestHost } from "../guest.ts";
import { hangUp } from "./forks.ts";
import { errno, libc } from "./libc.ts";
import { ERRNO, FCNTL, OPEN, PIPE_BUF } from "./linux.ts";
import { closeOnError, openInputPipe, type OutputPipes } from "./pipes.ts";

const NEWLINE = new TextEncoder().encode("\n");
/** All reads share this buffer. It has the default capacity of a pipe. */
const buffer = new Uint8Array(64 * 1024);
const BUFFER_SIZE = BigInt(buffer.length);

/** Moves bytes between the pipes and the test. Only `awaitShell` blocks. */
export class Streams {
  /** The program's ends of the pipes. */
  readonly programEnds: readonly number[];
  readonly #stdin: number;
  #isStdinOpen = true;
  readonly #stdout: number;
  readonly #stderr: number;
  readonly #host: GuestHost;
  /** The input that doesn't fit into its pipe yet. */
  readonly #unwritten: Uint8Array[] = [];
  /** Whether stdin is to be closed once all input is written. */
  #endsInput = false;

  constructor(host: GuestHost, outputs: OutputPipes) {
    const stdin = openInputPipe();
    const outputEnds = closeOnError(
      [stdin.read, stdin.write],
      () => outputs.openForWriting(),
    );
    this.programEnds = [stdin.read, ...outputEnds];
    this.#stdin = stdin.write;
    [this.#stdout, this.#stderr] = outputs.ends;
    this.#host = host;
  }

  /** Blocks until the shell has printed its line. */
  awaitShell(): void {
    libc.fcntl(this.#stdout, FCNTL.SETFL, 0); // makes the next read block
    while (libc.read(this.#stdout, buffer, 1n) < 0 && errno() === ERRNO.EINTR) {
      // The watchdog's timer signal has interrupted the read.
    }
  }

  /** Makes Gyre's ends of the pipes non-blocking. */
  stopBlocking(): void {
    for (const fd of [this.#stdin, this.#stdout, this.#stderr]) {
      libc.fcntl(fd, FCNTL.SETFL, OPEN.NONBLOCK);
    }
  }

  /** Tells the shell to start the program. */
  releaseShell(): void {
    libc.write(this.#stdin, NEWLINE, 1n);
  }

  /** Queues input for {@linkcode Streams.fillInput}. */
  write(bytes: Uint8Array): void {
    this.#unwritten.push(bytes);
  }

  /** Makes {@linkcode Streams.fillInput} close stdin after the queued input. */
  endInput(): void {
    this.#endsInput = true;
  }

  /**
   * Writes as much input as fits, and closes stdin after the end of the input.
   * Returns whether it has done either.
   */
  fillInput(): boolean {
    if (!this.#isStdinOpen) return false;
    let hasMoved = false;
    for (let bytes = this.#unwritten[0]; bytes; bytes = this.#unwritten[0]) {
      const count = libc.write(this.#stdin, bytes, BigInt(bytes.length));
      if (count < 0) return hasMoved; // the pipe is full, or has no reader
      hasMoved = true;
      if (count === bytes.length) this.#unwritten.shift();
      else this.#unwritten[0] = bytes.subarray(count);
    }
    if (!this.#endsInput) return hasMoved;
    hangUp(this.#stdin);
    this.#isStdinOpen = false;
    return true;
  }

  /**
   * Fills stdin, and empties stdout and stderr. Returns whether that may let a
   * thread go on.
   */
  moveBytes(): boolean {
    const hasInput = this.fillInput();
    const wasStdoutFull = drain(this.#stdout, this.#host.output);
    const wasStderrFull = drain(this.#stderr, this.#host.log);
    return hasInput || wasStdoutFull || wasStderrFull;
  }

  /** Passes on the bytes in stdout, and returns whether there were any. */
  takeOutput(): boolean {
    let hasOutput = false;
    drain(this.#stdout, (bytes) => {
      hasOutput = true;
      this.#host.output(bytes);
    });
    return hasOutput;
  }

  /** Closes stdin. The output pipes belong to the caller. */
  close(): void {
    if (this.#isStdinOpen) libc.close(this.#stdin);
  }
}

/**
 * Empties a pipe. Returns whether it may have been full: every pipe has room
 * for at least `PIPE_BUF` bytes.
 *
 * @param take Gets a view of the shared buffer, which the next read overwrites.
 */
function drain(fd: number, take: (bytes: Uint8Array) => void): boolean {
  let total = 0;
  let count: number;
  do {
    count = libc.read(fd, buffer, BUFFER_SIZE);
    if (count <= 0) break;
    take(buffer.subarray(0, count));
    total += count;
  } while (count === buffer.length);
  return total >= PIPE_BUF;
}
