/**
 * Lets `Deno.stdin` and `Deno.stdout` work on non-blocking pipes, which a parent
 * process may pass on. Deno expects pipes that block:
 *
 * - A read of an empty pipe fails in Deno 2.7, and spins in Deno 2.9.
 * - A write that fills the pipe fails without saying how many bytes it has written, so
 *   it can't be repeated.
 *
 * This module therefore makes both pipes block. Deno can't tell whether they already
 * do, and changing them needs `node:tty`, which takes 25 ms to load. So that waits
 * until the node has started, unless a read or a write needs it earlier.
 */
import type { Input } from "./inbox.ts";
import type { Output } from "./outbox.ts";
import { isWouldBlock, retryUntilReady } from "./runtime.ts";

/** A pipe takes a write of up to this size either whole or not at all. */
export const ATOMIC_WRITE_BYTES: number = globalThis.Deno?.build.os === "linux"
  ? 4096
  : 512;

/** The longest time for which a read may spin. Most nodes have answered `init` by then. */
const START_MS = 100;

/** `Deno.stdin` and `Deno.stdout`, which wait for their pipes. */
export class WaitingStreams implements Input, Output {
  #blocking: Promise<void> | undefined;

  constructor() {
    sleepWithoutTimer(START_MS).then(() => {
      if (!isInVirtualTime()) this.makeBlocking();
    });
  }

  /**
   * Makes both pipes block, also for other processes that share them. Only the first
   * call has an effect.
   */
  makeBlocking(): Promise<void> {
    this.#blocking ??= setBlocking();
    return this.#blocking;
  }

  read(buffer: Uint8Array): Promise<number | null> {
    return this.#whenReady(() => Deno.stdin.read(buffer));
  }

  write(bytes: Uint8Array): Promise<number> {
    const write = () => Deno.stdout.write(bytes);
    const mayBeCut = bytes.length > ATOMIC_WRITE_BYTES;
    return mayBeCut ? this.makeBlocking().then(write) : this.#whenReady(write);
  }

  /** Runs an operation that has no effect if it fails with `EAGAIN`. */
  #whenReady<T>(operation: () => Promise<T>): Promise<T> {
    return operation().catch(async (error) => {
      if (!isWouldBlock(error)) throw error;
      await this.makeBlocking();
      return retryUntilReady(operation); // a terminal stays as it is
    });
  }
}

async function setBlocking(): Promise<void> {
  if (Deno.build.os === "windows") return;
  const { WriteStream } = await import("node:tty");
  for (const fd of [0, 1]) {
    try {
      // This class makes its descriptor block, and accepts pipes and sockets too.
      new WriteStream(fd).destroy();
    } catch {
      // The descriptor is a file, for which there is nothing to wait.
    }
  }
}

/**
 * In `gyre sim`, a process uses no CPU time, and its pipes block. Loading a module for
 * each node would make a search a fifth slower.
 */
function isInVirtualTime(): boolean {
  const deno = Deno as { cpuUsage?(): { user: number; system: number } };
  const usage = deno.cpuUsage?.();
  return usage?.user === 0 && usage.system === 0;
}

/** A process's first timer takes 10 ms to set up, which would delay the first reply. */
async function sleepWithoutTimer(ms: number): Promise<void> {
  const neverChanged = new Int32Array(new SharedArrayBuffer(4));
  await Atomics.waitAsync(neverChanged, 0, 0, ms).value;
}
