/**
 * Decides from a run's samples whether a node's memory keeps growing. The rule
 * is the same for all languages.
 */
import {
  isNonEmpty,
  lastItem,
  type NonEmpty,
} from "../../../util/non_empty.ts";
import type { Usage } from "../../process/machine.ts";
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
const MIN_GROWTH_FACTOR = 4;
/**
 * Memory must also grow by this much in the second half of the run. A small
 * heap can gain that much before its first garbage collection.
 */
const MIN_LEAKED_BYTES = 6 * MB;
/**
 * Free space in the heap can hide a leak. It is estimated as this fraction of
 * the memory, but at least `MIN_FREE_BYTES`, the free space in a small Go heap.
 */
const FREE_SHARE = 1 / 5;
const MIN_FREE_BYTES = 3 * MB;
/**
 * A plateau may gain this many threads, because runtimes start a few on demand.
 */
const SPARE_THREADS = 2;
/**
 * Samples are grouped into time windows, which grow with the run. This many
 * windows cover its second half, and as many cover the quarter before that.
 */
const WINDOWS_PER_DOUBLING = 4;
/**
 * In a leak, doubling the run adds at most this many times as much memory as
 * the previous doubling.
 */
const MAX_SPEED_UP = 8;
/** A plateau may rise by this share of the heap's free space. */
const FLAT_SHARE = 1 / 4;

type Samples = Readonly<NonEmpty<Sample>>;

/**
 * Finds growth that has continued, without slowing down much, while the run
 * became four times as long.
 */
export function findLastingGrowth(
  samples: readonly Sample[],
): Growth | undefined {
  if (!isLongEnough(samples)) return undefined;
  const quarter = lowestInWindow(samples, 2 * WINDOWS_PER_DOUBLING);
  const half = lowestInWindow(samples, WINDOWS_PER_DOUBLING);
  const end = lowestInWindow(samples, 0);
  const earlierGain = half.bytes - quarter.bytes;
  const lastGain = end.bytes - half.bytes;
  const isLarge = end.bytes >= MIN_GROWTH_FACTOR * samples[0].bytes &&
    lastGain >= MIN_LEAKED_BYTES;
  // A leak adds twice as much in each doubling. Tables grow in jumps, so the
  // bounds are wide.
  const continues = earlierGain <= lastGain &&
    earlierGain >= lastGain / MAX_SPEED_UP;
  // Uncollected garbage rises and falls. Only a leak lifts even the latest
  // minimum above all early peaks.
  const early = samples.filter(({ ms }) => ms <= quarter.ms);
  const exceedsEarlyPeaks = early.every(({ bytes }) => bytes < end.bytes);
  return isLarge && continues && exceedsEarlyPeaks
    ? [quarter, half, end]
    : undefined;
}

/**
 * Finds a plateau at the end of the run. It must cover more than the second
 * half, because a steadily growing table resizes at least once in that time.
 */
export function findPlateau(samples: readonly Sample[]): Plateau | undefined {
  if (!isLongEnough(samples)) return undefined;
  const lows: NonEmpty<Sample> = [lowestInWindow(samples, 0)];
  for (let back = 1; back <= WINDOWS_PER_DOUBLING + 1; back++) {
    lows.unshift(lowestInWindow(samples, back));
  }
  const to = lastItem(lows);
  const freeBytes = Math.max(MIN_FREE_BYTES, to.bytes * FREE_SHARE);
  const risenBytes = largestRise(lows, "bytes");
  const isFlat = risenBytes <= freeBytes * FLAT_SHARE &&
    largestRise(lows, "threads") <= SPARE_THREADS &&
    largestRise(lows, "files") === 0;
  if (!isFlat) return undefined;
  // The bound must also hold for the chart, whose last sample may have garbage.
  const [from] = lows;
  const plottedRise = lastItem(samples).bytes - from.bytes;
  const visibleBytes = Math.max(risenBytes + freeBytes, plottedRise + 1);
  return { from, to, visibleBytes };
}

function isLongEnough(samples: readonly Sample[]): samples is Samples {
  return isNonEmpty(samples) && lastItem(samples).ms >= MIN_MS;
}

/** Returns the largest increase from any sample to a later one. */
function largestRise(samples: Samples, resource: keyof Usage): number {
  let lowest = Infinity;
  let rise = 0;
  for (const sample of samples) {
    lowest = Math.min(lowest, sample[resource]);
    rise = Math.max(rise, sample[resource] - lowest);
  }
  return rise;
}

/**
 * Returns the first sample of a window, with the window's lowest usage. That
 * ignores garbage that waits for its collection.
 *
 * @param back The number of windows between this one and the end of the run.
 */
function lowestInWindow(samples: Samples, back: number): Sample {
  const last = lastItem(samples);
  const endMs = last.ms / 2 ** (back / WINDOWS_PER_DOUBLING);
  const startMs = endMs / 2 ** (1 / WINDOWS_PER_DOUBLING);
  // A window between two samples gets the later one.
  const [first = last, ...later] = samples.filter(({ ms }) => ms >= startMs);
  const window = [first, ...later.filter(({ ms }) => ms <= endMs)];
  const lowest = (resource: keyof Usage) =>
    Math.min(...window.map((sample) => sample[resource]));
  return {
    ...first,
    bytes: lowest("bytes"),
    threads: lowest("threads"),
    files: lowest("files"),
  };
}
