/**
 * A variant decides the luck of a process's start: its addresses, its first readings of
 * the clock, and Python's hashes of strings. A checkpoint freezes all that. So the seeds
 * of one generation share a few variants, and each generation brings new ones.
 */
import { Random } from "../../util/random.ts";

/** Fewer seeds would bring new variants sooner, but each variant costs every worker a start. */
export const SEEDS_PER_GENERATION = 128;
/** A seed shuffles its processes in groups of this size, so that they meet in many pairs. */
const GROUP_SIZE = 8;

/** One way in which a process can start. */
export interface StartVariant {
  generation: number;
  /** Tells the variants of a generation apart. No two processes of a run have the same. */
  number: number;
  /** A run that interleaves threads needs checkpoints of its own, so it may as well differ. */
  interleaves: boolean;
}

/**
 * Returns the variant of one of a run's processes.
 *
 * @param index The number of processes that the test has started before this one.
 */
export function drawVariant(
  seed: number,
  index: number,
  interleaves: boolean,
): StartVariant {
  const place = index % GROUP_SIZE;
  const group = Array.from({ length: GROUP_SIZE }, (_, i) => index - place + i);
  return {
    generation: Math.floor(seed / SEEDS_PER_GENERATION),
    number: new Random(seed, "process ids").shuffle(group)[place]!,
    interleaves,
  };
}

/** Returns a generator whose numbers depend only on a variant and a purpose. */
export function randomOf(
  { generation, number, interleaves }: StartVariant,
  purpose: string,
): Random {
  return new Random(generation, `${purpose} ${number} ${interleaves}`);
}
