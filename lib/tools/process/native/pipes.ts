/**
 * Pipes whose capacity is the same in each run. Linux limits the pipe buffers
 * of a user who isn't root, and beyond that limit it grants only the smallest.
 */
import { MachineError } from "../machine.ts";
import { cString, errno, libc } from "./libc.ts";
import { ERRNO, FCNTL, OPEN, PIPE_BUF, viewOf } from "./linux.ts";

/**
 * The capacity of stdout and stderr, in bytes. It is large, because the tracer
 * notices a full pipe only at the next tick of its timer.
 */
const OUTPUT_CAPACITY = 1 << 18;

/** The descriptors of a pipe's ends. */
export interface Pipe {
  read: number;
  write: number;
}

/** Returns a pipe of the smallest capacity, for the stdin of one node. */
export function openInputPipe(): Pipe {
  return openPipeWithCapacity(PIPE_BUF);
}

/**
 * The stdout and stderr of all nodes of a test. One node runs at a time, and
 * its turn ends with empty pipes.
 */
export class OutputPipes {
  /** The ends from which Gyre reads. */
  readonly ends: readonly [stdout: number, stderr: number];

  /** @throws {MachineError} */
  constructor() {
    const stdout = openOutputPipe();
    const stderr = closeOnError([stdout], openOutputPipe);
    this.ends = [stdout, stderr];
  }

  /**
   * Returns the ends of one node. They are opened anew, because copies would
   * share `O_NONBLOCK` with other nodes.
   */
  openForWriting(): [stdout: number, stderr: number] {
    const [stdoutEnd, stderrEnd] = this.ends;
    const stdout = reopen(stdoutEnd, OPEN.WRONLY);
    const stderr = closeOnError([stdout], () => reopen(stderrEnd, OPEN.WRONLY));
    return [stdout, stderr];
  }

  close(): void {
    for (const fd of this.ends) libc.close(fd);
  }
}

/** Returns a pipe of whatever capacity Linux grants. */
export function openPipe(): Pipe {
  const fds = new Uint8Array(8); // two `int`s
  checked(libc.pipe2(fds, OPEN.CLOEXEC));
  const view = viewOf(fds);
  return { read: view.getInt32(0, true), write: view.getInt32(4, true) };
}

/** Opens a new end of the pipe that `fd` belongs to. */
export function reopen(fd: number, mode: number): number {
  const path = cString(`/proc/self/fd/${fd}`);
  return checked(libc.open(path, mode | OPEN.CLOEXEC));
}

export function closePipe({ read, write }: Pipe): void {
  libc.close(read);
  libc.close(write);
}

/** Runs an action, and closes some descriptors if it throws. */
export function closeOnError<T>(fds: readonly number[], action: () => T): T {
  try {
    return action();
  } catch (error) {
    for (const fd of fds) libc.close(fd);
    throw error;
  }
}

/** Returns the reading end of a new pipe. Each node opens a writing end of its own. */
function openOutputPipe(): number {
  const { read, write } = openPipeWithCapacity(OUTPUT_CAPACITY);
  libc.close(write);
  return read;
}

function openPipeWithCapacity(capacity: number): Pipe {
  const pipe = openPipe();
  if (libc.fcntl(pipe.read, FCNTL.SETPIPE_SZ, capacity) === capacity) {
    return pipe;
  }
  closePipe(pipe);
  throw new MachineError(
    "other programs use all the pipe buffers that Linux grants you: end some of them, or raise the sysctl fs.pipe-user-pages-soft",
  );
}

function checked(result: number): number {
  if (result >= 0) return result;
  const error = errno();
  throw new MachineError(
    error === ERRNO.EMFILE
      ? "Gyre has too many open files: raise ulimit -n"
      : `Gyre can't open a pipe: error ${error}`,
  );
}
