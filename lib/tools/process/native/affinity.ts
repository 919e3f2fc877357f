/**
 * Keeps this thread and the processes that it traces on one core. They take
 * turns, and waking another core takes much longer than a switch on the same
 * one.
 */
import { libc } from "./libc.ts";
import { listBits } from "./linux.ts";

/** The size of a set of cores, in bytes. */
const SET_SIZE = 128;

/**
 * Pins this thread, and the processes that it starts.
 *
 * @param index The position of the core among the allowed ones. Without it, the
 * present core.
 * @returns A function that restores the thread's previous cores.
 */
export function pinToCore(index: number | undefined): () => void {
  const size = BigInt(SET_SIZE);
  const allowed = new Uint8Array(SET_SIZE);
  // Pinning only saves time, so a system that refuses it is no error.
  if (libc.sched_getaffinity(0, size, allowed) !== 0) return () => {};
  const cores = listBits(allowed, 8 * SET_SIZE);
  const chosen = index === undefined ? undefined : cores[index % cores.length];
  const core = chosen ?? libc.sched_getcpu();
  const pinned = new Uint8Array(SET_SIZE);
  // Set the core's bit, with eight cores to a byte.
  pinned[core >> 3] = 1 << (core & 7);
  libc.sched_setaffinity(0, size, pinned);
  return () => void libc.sched_setaffinity(0, size, allowed);
}
