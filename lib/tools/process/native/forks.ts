/**
 * A process that another thread of Gyre is starting has a copy of each of our
 * descriptors until its `execve`. Meanwhile, a pipe that we have closed is
 * still open. Virtual time must not pass then, or the pipe's reader would see
 * the end too late, or never.
 */
import { libc } from "./libc.ts";
import { OPEN } from "./linux.ts";
import { closePipe, openPipe, type Pipe, reopen } from "./pipes.ts";

/**
 * The longest wait for a pipe's other writers, in ms. A node may have opened
 * its own stdin for writing.
 */
const MAX_WAIT_MS = 5000;

/**
 * Closes the writing end of a pipe, and waits until its reader can see that.
 */
export function hangUp(write: number): void {
  closeAndWait({ read: reopen(write, OPEN.RDONLY), write });
}

/**
 * Notices processes that are being started, through a pipe that they copy like
 * any other.
 */
export class Forks {
  #pipe: Pipe = openPipe();

  /**
   * Waits until all processes that have been forked so far have closed their
   * copies of Gyre's descriptors.
   */
  awaitExecs(): void {
    const old = this.#pipe;
    this.#pipe = openPipe(); // first, so that every fork copies one of the two
    closeAndWait(old);
  }

  close(): void {
    closePipe(this.#pipe);
  }
}

function closeAndWait({ read, write }: Pipe): void {
  libc.close(write);
  // Without events to wait for, `poll` reports only that the last writer has
  // gone.
  const interest = Int32Array.of(read, 0);
  const endMs = performance.now() + MAX_WAIT_MS;
  while (libc.poll(interest, 1n, 1) <= 0 && performance.now() < endMs) {
    // Each poll waits for up to 1 ms.
  }
  libc.close(read);
}
