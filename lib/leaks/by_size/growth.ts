/** Decides from a run's samples whether a node's memory keeps growing. The rule is the same for all languages. */
import type { Sample } from "../sample.ts";

/** Three samples between which a resource has grown twice. */
export type Growth = readonly [Sample, Sample, Sample];

/** A part of the run in which nothing has grown. */
export interface Plateau {
  from: Sample;
  to: Sample;
  /** A leak of this many bytes in total would have shown. */
  visibleBytes: number;
}

const MB = 1e6;
/** A shorter run can't tell a leak from callbacks with a long deadline. */
const MIN_MS = 240_000;
/** Warming up can make a large heap up to this many times as large. */
const WARM_UP = 4;
/** A small heap can gain this much in one doubling of the run before it is first collected. */
const MIN_LEAKED = 6 * MB;
/** The free space in a heap that can hide a leak: a share of the memory, and at least Go's. */
const FREE_SHARE = 1 / 5;
const MIN_FREE = 3 * MB;
/** Runtimes start a few threads when they first need them. */
const SPARE_THREADS = 2;
/** The number of windows in each doubling of the run's length. */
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
  // Garbage comes and goes, so it never keeps the memory above its earlier peaks.
  const isNew = samples.every(({ ms, bytes }) => ms > a.ms || bytes < c.bytes);
  return isLarge && continues && isNew ? [a, b, c] : undefined;
}

/** Finds a plateau at the end of the run. It covers more than a doubling, in which any growing table has to jump. */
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
