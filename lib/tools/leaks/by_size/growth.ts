/** Decides from a run's samples whether a node's memory keeps growing. The rule is the same for all languages. */
import type { Sample } from "../sample.ts";

/** Three samples, each of which uses more of a resource than the one before. */
export type Growth = readonly [Sample, Sample, Sample];

/** A part of the run in which nothing has grown. */
export interface Plateau {
  from: Sample;
  to: Sample;
  /** A leak of this many bytes in total would have shown. */
  visibleBytes: number;
}

const MB = 1e6;
/**
 * The minimum length of a run. A shorter one can't distinguish a leak from
 * callbacks with a long timeout.
 */
const MIN_MS = 240_000;
/**
 * Memory must grow by at least this factor to count as a leak, because a
 * runtime's warm-up can explain less.
 */
const WARM_UP = 4;
/**
 * Memory must also grow by this much in the second half of the run. A small
 * heap can gain that much before its first garbage collection.
 */
const MIN_LEAKED = 6 * MB;
/**
 * Free space in the heap can hide a leak. It is estimated as this fraction of
 * the memory, but at least `MIN_FREE`, the free space in a small Go heap.
 */
const FREE_SHARE = 1 / 5;
const MIN_FREE = 3 * MB;
/**
 * A plateau may gain this many threads, because runtimes start a few on demand.
 */
const SPARE_THREADS = 2;
/**
 * Samples are grouped into time windows. This many windows cover one doubling
 * of the run's length.
 */
const WINDOWS = 4;

/** Finds growth that has continued, without slowing down much, while the run became four times as long. */
export function lastingGrowth(samples: readonly Sample[]): Growth | undefined {
  if (samples.at(-1)!.ms < MIN_MS) return undefined;
  const ago = (doublings: number) => floorOf(samples, doublings * WINDOWS);
  const [a, b, c] = [ago(2), ago(1), ago(0)];
  const [before, last] = [b.bytes - a.bytes, c.bytes - b.bytes];
  const isLarge = c.bytes >= WARM_UP * samples[0]!.bytes && last >= MIN_LEAKED;
  // A leak adds twice as much in each doubling. Tables grow in jumps, so the bounds are wide.
  const continues = before <= last && before >= last / 8;
  // Uncollected garbage rises and falls. Only a leak lifts even the latest
  // minimum above all early peaks.
  const isNew = samples.every(({ ms, bytes }) => ms > a.ms || bytes < c.bytes);
  return isLarge && continues && isNew ? [a, b, c] : undefined;
}

/**
 * Finds a plateau at the end of the run. It must cover more than the second
 * half, because a steadily growing table resizes at least once in that time.
 */
export function plateauOf(samples: readonly Sample[]): Plateau | undefined {
  if (samples.at(-1)!.ms < MIN_MS) return undefined;
  const floors = Array.from(
    { length: WINDOWS + 2 },
    (_, back) => floorOf(samples, back),
  ).reverse();
  const rise = (resource: "bytes" | "threads" | "files") =>
    Math.max(
      ...floors.flatMap((early, i) =>
        floors.slice(i).map((late) => late[resource] - early[resource])
      ),
    );
  const [from, to] = [floors[0]!, floors.at(-1)!];
  const free = Math.max(MIN_FREE, to.bytes * FREE_SHARE);
  const isFlat = rise("bytes") <= free / 4 &&
    rise("threads") <= SPARE_THREADS && rise("files") === 0;
  return isFlat ? { from, to, visibleBytes: rise("bytes") + free } : undefined;
}

/**
 * Returns the first sample of a window, with the window's lowest usage. That ignores
 * garbage that waits for its collection.
 *
 * @param back The number of windows between this one and the end of the run.
 */
function floorOf(
  samples: readonly Sample[],
  back: number,
): Sample {
  const endMs = samples.at(-1)!.ms / 2 ** (back / WINDOWS);
  const start = samples.findIndex(({ ms }) => ms >= endMs / 2 ** (1 / WINDOWS));
  const window = samples.slice(start).filter(({ ms }, i) => ms <= endMs || !i);
  return {
    ...window[0]!,
    bytes: Math.min(...window.map(({ bytes }) => bytes)),
    threads: Math.min(...window.map(({ threads }) => threads)),
    files: Math.min(...window.map(({ files }) => files)),
  };
}
