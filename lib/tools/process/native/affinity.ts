/** Keeps this thread and its tracees on one core. They take turns, and waking another core takes much longer. */
import { libc } from "./libc.ts";

/** The size of a set of cores, in bytes. */
const SET_SIZE = 128;

/**
 * Pins this thread, and the processes that it starts.
 *
 * @param index The position of the core among the allowed ones. Without it, the present core.
 * @returns Frees the thread again.
 */
export function pinToCore(index: number | undefined): () => void {
  const size = BigInt(SET_SIZE);
  const allowed = new Uint8Array(SET_SIZE);
  if (libc.sched_getaffinity(0, size, allowed) !== 0) return () => {};
  const cores = Array.from({ length: 8 * SET_SIZE }, (_, core) => core)
    .filter((core) => allowed[core >> 3]! >> (core & 7) & 1);
  const core = index === undefined
    ? libc.sched_getcpu()
    : cores[index % cores.length]!;
  const one = new Uint8Array(SET_SIZE);
  one[core >> 3] = 1 << (core & 7);
  libc.sched_setaffinity(0, size, one);
  return () => void libc.sched_setaffinity(0, size, allowed);
}
