/**
 * Decides from the samples of one run whether a site leaks. A site is a place
 * that holds memory, usually a line of code.
 *
 * Samples are taken after 1, 2, 4, 8, … identical rounds, and timeouts expire
 * in every round. A leak therefore grows by the same amount per round, while
 * memory that depends only on the peak load levels off.
 */
import { isNonEmpty, lastItem } from "../../../util/non_empty.ts";
import { isTable } from "./entries.ts";
import { type Growth, measureGrowth } from "./growth.ts";
import { isAboutReplies } from "./questions.ts";
import {
  gainOf,
  lastThree,
  lastTwo,
  type LineSample,
  mayBeData,
} from "./samples.ts";
import { faultsForPass, findShortfall } from "./sensitivity.ts";
import { THRESHOLDS } from "./thresholds.ts";

/**
 * The answer so far. `sites` has the ids of the growing sites, the fastest
 * first.
 */
export type Judgement =
  & { sites: string[] }
  & (
    | { state: "clear" }
    /**
     * The sites grow with loss, but other sites hold correspondingly less.
     * Either data is allocated elsewhere, or there is a leak and data is
     * missing too.
     */
    | { state: "like-data" }
    /** Nothing grows, but too few messages were lost to rule out a leak. */
    | { state: "too-few" }
    /** More samples are needed. */
    | { state: "open" }
    /**
     * The growth has just stopped, or has just begun with a jump. A few more
     * rounds show whether a leak goes on.
     */
    | { state: "level" }
    /**
     * The sites grow in proportion to the rounds. Rounds without requests must
     * still rule out a backlog.
     */
    | { state: "steady" }
    /**
     * The sites leak. `follows` says what drives the growth, if the rounds
     * without requests revealed that.
     */
    | { state: "leak"; follows: "requests" | "time" | undefined }
  );

type ThreeSamples = [LineSample, LineSample, LineSample];

/** A site that grows steadily, and its latest speed in bytes per round. */
interface SteadySite {
  id: string;
  speed: number;
}

/** The samples of a run, and the growth that the last two of them have shown. */
interface Trend {
  samples: readonly LineSample[];
  latest: ThreeSamples;
  /** The growth up to the last sample. */
  growth: Growth;
  /** The growth up to the sample before it. */
  earlierGrowth: Growth;
}

/**
 * Decides whether the samples of one run show a leak, show none, or don't
 * suffice yet.
 */
export function judge(samples: readonly LineSample[]): Judgement {
  const latest = lastThree(samples);
  if (!latest) return { state: "open", sites: [] };
  const [, , last] = latest;
  if (last.isQuiet) return judgeAfterQuiet(samples, latest);
  const trend: Trend = {
    samples,
    latest,
    growth: latestGrowth(samples),
    earlierGrowth: latestGrowth(samples.slice(0, -1)),
  };
  return judgeSteadyGrowth(trend) ?? judgeOtherGrowth(trend) ??
    judgeShortfall(trend) ?? judgeLevel(trend);
}

/** Steady growth suggests a leak, unless it may be data that moved between sites. */
function judgeSteadyGrowth(
  { samples, latest: [, , last], growth, earlierGrowth }: Trend,
): Judgement | undefined {
  const steady = findSteady(samples).map(({ id }) => id);
  const mayHaveMoved = growth.mayHaveMoved || earlierGrowth.mayHaveMoved;
  const leaking = mayHaveMoved
    ? steady.filter((id) => !mayBeData(id, last))
    : steady;
  if (leaking.length > 0) return { state: "steady", sites: leaking };
  if (steady.length > 0 && growth.hasMoved && earlierGrowth.hasMoved) {
    return { state: "like-data", sites: steady };
  }
  return undefined;
}

/** Other growth needs more samples, except for a single jump at a new site, which is start-up work. */
function judgeOtherGrowth(
  { samples, latest: [, previous, last], growth, earlierGrowth }: Trend,
): Judgement | undefined {
  const mayGoOn = (id: string) =>
    !isNew(id, previous, last) || earlierGrowth.sites.includes(id);
  if (growth.sites.some(mayGoOn)) return { state: "open", sites: growth.sites };
  const rising = findStillRising(samples);
  return rising.length > 0 ? { state: "open", sites: rising } : undefined;
}

/** A run with too few faults can't pass. It goes on for up to `THRESHOLDS.rounds`. */
function judgeShortfall(
  { samples, latest: [, , last] }: Trend,
): Judgement | undefined {
  if (!findShortfall(samples) && !lacksReplies(samples)) return undefined;
  const state = last.rounds < THRESHOLDS.rounds ? "open" : "too-few";
  return { state, sites: [] };
}

/** A pass needs two samples in a row without growth, apart from a jump at a new site in the first. */
function judgeLevel(
  { samples, latest: [older, previous], growth, earlierGrowth }: Trend,
): Judgement {
  const isSettled = growth.sites.length === 0 &&
    earlierGrowth.sites.every((id) => isNew(id, older, previous)) &&
    findStillRising(samples.slice(0, -1)).length === 0;
  return { state: isSettled ? "clear" : "level", sites: growth.sites };
}

/** Returns the growth up to the last sample. A single sample shows none. */
function latestGrowth(samples: readonly LineSample[]): Growth {
  const earlier = samples.slice(0, -1);
  const last = samples.at(-1);
  if (last && isNonEmpty(earlier)) return measureGrowth(earlier, last);
  return { sites: [], mayHaveMoved: false, hasMoved: false };
}

/**
 * Returns the sites that have grown with the last two samples at about the same
 * speed.
 */
function findSteady(samples: readonly LineSample[]): SteadySite[] {
  const latest = lastThree(samples);
  if (!latest) return [];
  const [older, previous, last] = latest;
  const { least, most } = THRESHOLDS.speed;
  const earlierIds = latestGrowth(samples.slice(0, -1)).sites;
  return latestGrowth(samples).sites
    .filter((id) => earlierIds.includes(id))
    .map((id) => ({ id, speed: speedOf([id], previous, last) }))
    .filter(({ id, speed }) => {
      const factor = speed / speedOf([id], older, previous);
      return factor >= least && factor <= most;
    });
}

/**
 * Returns the sites that grew steadily earlier, and are still growing. This
 * keeps track of a small leak whose latest step was below the threshold.
 */
function findStillRising(samples: readonly LineSample[]): string[] {
  const latest = lastTwo(samples);
  if (!latest) return [];
  const [previous, last] = latest;
  const earlierStages = samples.map((_, count) => samples.slice(0, count));
  const keepsSomeSpeed = ({ id, speed }: SteadySite) =>
    speedOf([id], previous, last) > THRESHOLDS.little * speed;
  const rising = earlierStages.flatMap(findSteady)
    .filter(keepsSomeSpeed)
    .map(({ id }) => id);
  const isAtItsLargest = (id: string) =>
    samples.slice(0, -1).every((earlier) => gainOf([id], earlier, last) > 0);
  return [...new Set(rising)].filter(isAtItsLargest);
}

/**
 * Whether a site has grown by a larger factor than resizing a table explains.
 * That usually means that its code ran for the first time.
 */
function isNew(id: string, from: LineSample, to: LineSample): boolean {
  const bytesIn = ({ live }: LineSample) => live[id]?.bytes ?? 0;
  return bytesIn(to) > THRESHOLDS.speed.most * bytesIn(from);
}

/** Whether a run with late or repeated replies has had too few for a pass. */
function lacksReplies(samples: readonly LineSample[]): boolean {
  if (!isNonEmpty(samples)) return false;
  const { question, released } = lastItem(samples);
  return isAboutReplies(question) && released < faultsForPass(samples[0]);
}

/** Returns the growth of some sites, in bytes per round. */
function speedOf(
  ids: readonly string[],
  from: LineSample,
  to: LineSample,
): number {
  return gainOf(ids, from, to) / (to.rounds - from.rounds);
}

/**
 * Judges steadily growing sites after rounds without requests. A site that
 * shrank was a backlog. For the others, these rounds show whether requests or
 * time drive the growth.
 */
function judgeAfterQuiet(
  samples: readonly LineSample[],
  [previous, busy, quiet]: ThreeSamples,
): Judgement {
  const { sites: steady } = judge(samples.slice(0, -1));
  const drained = steady.filter((id) => {
    const busyGain = gainOf([id], previous, busy);
    const quietLoss = -gainOf([id], busy, quiet);
    return quietLoss > THRESHOLDS.little * busyGain;
  });
  // If a backlog has drained, ignore tables too: they keep their capacity when
  // they are emptied.
  const sites = drained.length === 0
    ? steady
    : steady.filter((id) => !drained.includes(id) && !isTable(id, busy));
  if (sites.length === 0) return { state: "clear", sites };
  const share = speedOf(sites, busy, quiet) / speedOf(sites, previous, busy);
  return { state: "leak", sites, follows: findDriver(share) };
}

/**
 * Decides what drives a growth: time if it goes on without requests, and
 * requests if it nearly stops. Returns `undefined` for a speed in between.
 *
 * @param share The speed without requests, as a fraction of that with them.
 */
function findDriver(share: number): "requests" | "time" | undefined {
  if (share >= THRESHOLDS.speed.least) return "time";
  return share <= THRESHOLDS.little ? "requests" : undefined;
}
