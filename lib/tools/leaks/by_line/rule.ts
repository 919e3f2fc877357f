/**
 * Decides from the samples of one run whether a site leaks. A site is a place
 * that holds memory, usually a line of code.
 *
 * Samples are taken after 1, 2, 4, 8, … identical rounds. A leak grows by the
 * same amount per round, but so does memory with a long timeout, and a backlog.
 * So steady growth is followed by a wait with hardly any requests, and then by
 * the same rounds again. Memory that expires only returns to its earlier peak,
 * while a leak goes on from there.
 */
import { isNonEmpty, lastItem } from "../../../util/non_empty.ts";
import { isTable } from "./entries.ts";
import { type Growth, measureGrowth } from "./growth.ts";
import { isAboutReplies } from "./questions.ts";
import {
  gainOf,
  lastThree,
  lastTwo,
  levelOf,
  type LineSample,
  mayBeData,
  splitAtWait,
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
     * The growth has just stopped or slowed, or has just begun with a jump. A few more
     * rounds show whether a leak goes on.
     */
    | { state: "level" }
    /**
     * The sites grow in proportion to the rounds. A wait must still rule out a
     * backlog, and memory that expires.
     */
    | { state: "steady" }
    /** The wait has begun. The rounds that made the sites grow must follow it. */
    | { state: "in-wait" }
    /**
     * The sites leak. `follows` says what drives the growth, if the wait
     * revealed that.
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
  const [, previous, last] = latest;
  if (last.isQuiet) {
    return { state: "in-wait", sites: judge(samples.slice(0, -1)).sites };
  }
  const trend: Trend = {
    samples,
    latest,
    growth: latestGrowth(samples),
    earlierGrowth: latestGrowth(samples.slice(0, -1)),
  };
  if (previous.isQuiet) return judgeAfterWait(trend);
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
 * Judges the sites that grew steadily before a wait, once their rounds have
 * been repeated. A site leaks if it has stayed during the wait, and has then
 * grown on.
 */
function judgeAfterWait(trend: Trend): Judgement {
  const { samples, latest: [, quiet, last], growth } = trend;
  const { before, wait } = splitAtWait(samples.slice(0, -1));
  const [previous, busy] = lastTwo(before) ?? [quiet, quiet];
  const { sites: steady } = judge(before);
  // Each sample of the wait counts, because a site that a timer fills and
  // empties may end the wait at its old size.
  const drained = steady.filter((id) => {
    const leastLoss = THRESHOLDS.little * gainOf([id], previous, busy);
    return wait.some((to, i) =>
      -gainOf([id], wait[i - 1] ?? busy, to) > leastLoss
    );
  });
  const ended = steady.filter((id) =>
    !growsOn(id, [previous, busy, quiet, last])
  );
  // Beside memory that expires, ignore tables too: they keep their capacity when
  // they are emptied, and their deleted entries can make them grow once more.
  const hasExpired = drained.length > 0 ||
    ended.some((id) => !isTable(id, busy));
  const sites = steady.filter((id) =>
    !drained.includes(id) && !ended.includes(id) &&
    !(hasExpired && isTable(id, busy))
  );
  if (sites.length > 0) {
    const share = speedOf(sites, busy, quiet) / speedOf(sites, previous, busy);
    return { state: "leak", sites, follows: findDriver(share) };
  }
  // A leak may begin only when timeouts expire, and so first show in the wait.
  const begun = latestGrowth([...before, quiet]).sites.filter((id) =>
    !steady.includes(id) && isKept(id, [busy, ...wait])
  );
  const growing = [...new Set([...growth.sites, ...begun])];
  // A leaking table may have had room for the repeated rounds. If the other
  // memory has expired early, a longer run soon tells.
  const [firstOfWait = quiet] = wait;
  const needsMore =
    steady.some((id) => !drained.includes(id) && isTable(id, busy)) &&
    drained.some((id) => !isKept(id, [busy, firstOfWait]));
  if (growing.length > 0 || needsMore) {
    return { state: "level", sites: growing };
  }
  return judgeShortfall(trend) ?? { state: "clear", sites: [] };
}

/** Whether a site is at its largest, or nearly, in the last of some samples. */
function isKept(id: string, samples: readonly LineSample[]): boolean {
  const levels = samples.map((sample) => levelOf(id, sample));
  return (levels.at(-1) ?? 0) >= THRESHOLDS.most * Math.max(...levels);
}

/**
 * Whether a site has grown about as fast after a wait as before it.
 *
 * @param samples The two samples before the wait, its last one, and the one after it.
 */
function growsOn(
  id: string,
  [previous, busy, quiet, last]: [...ThreeSamples, LineSample],
): boolean {
  // The last step may include a second wait, so the requests measure its length.
  const length = (last.requests - quiet.requests) /
    (busy.requests - previous.requests);
  // A table jumps in proportion to its size, so a small jump proves nothing.
  const inWait = isTable(id, busy) ? Math.max(0, gainOf([id], busy, quiet)) : 0;
  const expected = length * gainOf([id], previous, busy) + inWait;
  // Threads that timeouts leave behind lag behind their rounds, and a longer run
  // would exhaust the machine.
  const mayLag = last.control !== undefined && !mayBeData(id, last);
  const share = mayLag ? THRESHOLDS.little : THRESHOLDS.speed.least;
  return gainOf([id], quiet, last) >= share * expected;
}

/**
 * Decides what drives a growth: time if it goes on during a wait, and
 * requests if it nearly stops. Returns `undefined` for a speed in between.
 *
 * @param share The speed during the wait, as a fraction of that before it.
 */
function findDriver(share: number): "requests" | "time" | undefined {
  if (share >= THRESHOLDS.speed.least) return "time";
  return share <= THRESHOLDS.little ? "requests" : undefined;
}
