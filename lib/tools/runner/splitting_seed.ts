/**
 * Picks the seed of a test so that its partitions test something. In about four of ten
 * runs of challenge 3c, no partition cuts the cluster in two, or only for a moment. A
 * node that never retries then passes.
 */
import { EventQueue } from "../../testing/util/event_queue.ts";
import { Random } from "../../util/random.ts";
import {
  type CausedFault,
  Nemesis,
  type NemesisOptions,
  type NemesisTarget,
} from "./nemesis.ts";
import { cutsInTwo } from "./splits.ts";

/** A split must last for this share of the mean length of a fault, or of the test if that is shorter. In 3c, that is about 25 requests. */
const MIN_SHARE = 0.25;
/** About half of all seeds qualify, so this many candidates are plenty. */
const MAX_CANDIDATES = 100;
/** A plan ends after this many steps, so that tiny intervals can't make it slow. */
const MAX_STEPS = 100;

const NO_CLUSTER: NemesisTarget = {
  partition() {},
  kill() {},
  restart: () => Promise.resolve(),
  pause() {},
  resume() {},
};

/** Returns the first seed from `start` on whose test cuts the cluster in two. Without partitions, that is `start`. */
export function findSplittingSeed(
  options: NemesisOptions,
  start: number,
): number {
  const { nemesis, nodeIds } = options;
  if (!nemesis.includes("partition") || nodeIds.length < 2) return start;
  for (let seed = start; seed < start + MAX_CANDIDATES; seed++) {
    const faults = planFaults(options, seed);
    if (faults.some((fault) => isLastingSplit(fault, options))) return seed;
  }
  return start;
}

/** Runs the nemesis alone, and returns its faults. */
function planFaults(options: NemesisOptions, seed: number): CausedFault[] {
  const queue = new EventQueue();
  let nowUs = 0;
  const time = { nowUs: () => nowUs, schedule: queue.schedule.bind(queue) };
  const random = new Random(seed, "nemesis");
  const nemesis = new Nemesis(options, time, random, NO_CLUSTER);
  nemesis.start();
  const endUs = options.timeLimitMs * 1000;
  for (let step = 0; step < MAX_STEPS && queue.nextTime < endUs; step++) {
    nowUs = queue.nextTime;
    queue.take()();
  }
  return nemesis.faults;
}

function isLastingSplit(
  { fromUs, untilUs, drops }: CausedFault,
  { nemesisIntervalMs, timeLimitMs, nodeIds }: NemesisOptions,
): boolean {
  const lengthMs = Math.min(untilUs / 1000, timeLimitMs) - fromUs / 1000;
  const minMs = MIN_SHARE * Math.min(nemesisIntervalMs, timeLimitMs);
  return lengthMs >= minMs && cutsInTwo(drops, nodeIds);
}
