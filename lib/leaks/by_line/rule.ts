/**
 * Decides from the samples of one question whether a site leaks. The samples come after 1,
 * 2, 4, 8, … equal rounds, so a leak doubles its growth each time. Memory that depends on
 * the busiest moment doesn't, as all rounds are equally busy.
 */
import type { Sample } from "../sample.ts";

/** Does something grow in a healthy cluster, remain for each lost message, or grow in an outage? */
export const QUESTIONS = ["healthy", "lost", "outage"] as const;
export type Question = typeof QUESTIONS[number];

/** The live memory of all nodes, by the JSON of its site. */
export type Live = Readonly<
  Record<string, readonly [objects: number, bytes: number]>
>;

export interface LineSample extends Sample {
  question: Question;
  rounds: number;
  /** Whether the rounds since the sample before had no requests. */
  isQuiet: boolean;
  /** The number of messages between nodes that have arrived. */
  delivered: number;
  live: Live;
  /** For the question "lost": the same run without loss. */
  control?: Live;
}

/** The answer so far. `sites` are the growing ones, the fastest first. */
export type Judgement =
  & { sites: string[] }
  & (
    | { state: "clear" }
    /** The next sample must come after twice as many rounds. */
    | { state: "open" }
    /** The next sample must come after quiet rounds: as many again, or a quarter for "lost". */
    | { state: "convicted" }
    /** `follows` is missing if the quiet rounds don't tell. */
    | { state: "leak"; follows: "requests" | "time" | undefined }
  );

/** The number of samples that only look for candidates. Deadlines may expire from the next one on. */
export const QUICK_SAMPLES = 3;
/** The range of the growth in each round below which a site is ignored, in bytes. */
const FLOOR = { least: 128, most: 1024 };
/** Between those, it ignores this much for each lost message, such as a log entry for each election. */
const BYTES_PER_LOST = 8;
/** A site must grow by this many times the square root of its size, if its probe only samples, and so counts no objects. */
const NOISE = 32;
/** Such a probe also counts the code of functions that run for the first time, up to this many bytes. */
const SAMPLED_FLOOR = 5000;
/** Growth that is not in proportion gets this many rounds to become so. */
const UNEVEN_ROUNDS = 32;

/** @param isLongEnough Whether a table with a limit has had the chance to reach that. */
export function judge(
  samples: readonly LineSample[],
  isLongEnough: boolean,
): Judgement {
  if (samples.length < QUICK_SAMPLES) return { state: "open", sites: [] };
  if (samples.at(-1)!.isQuiet) return afterQuiet(samples);
  const [first, quick] = [samples[0]!, samples[QUICK_SAMPLES - 1]!];
  const [a, b, c] = samples.slice(-3) as [LineSample, LineSample, LineSample];
  // The pauses of later rounds cause elections, so a leak must show without them, too.
  const candidates = Object.keys(c.live)
    .filter((site) => grows(site, first, quick))
    .sort((x, y) => gain(y, b, c) - gain(x, b, c));
  const open = (sites: string[]): Judgement => (
    { state: sites.length > 0 ? "open" : "clear", sites }
  );
  if (c === quick) return open(candidates);
  // Below its first level, a site only varies with the moment of the measurement.
  const growing = candidates
    .filter((site) => grows(site, b, c) && gain(site, first, c) > 0);
  const sites = growing.filter((site) => {
    // Tables grow in jumps, so the bounds around 2 are wide.
    const ratio = gain(site, b, c) / gain(site, a, b);
    return ratio >= 1.2 && ratio <= 8 && grows(site, first, c);
  });
  if (sites.length > 0 && !isMoved(sites, b, c)) {
    return { state: isLongEnough ? "convicted" : "open", sites };
  }
  // A jump elsewhere offsets the growth only once.
  if (sites.length > 0 && !isMoved(sites, a, b)) return open(sites);
  // Callbacks that have just expired may hide a leak in the same site, and a table may have had room for this once.
  if (b === quick) {
    return open(
      candidates.filter((site) =>
        isChanging(site, b, c) || grows(site, first, a) && grows(site, a, b)
      ),
    );
  }
  return open(c.rounds < UNEVEN_ROUNDS ? growing : []);
}

/** Data that arrives in another way is allocated at another site, but is no more. A far larger jump elsewhere has another cause. */
function isMoved(
  sites: readonly string[],
  from: LineSample,
  to: LineSample,
): boolean {
  const grown = total(sites, from, to);
  const all = Object.keys({
    ...from.live,
    ...from.control,
    ...to.live,
    ...to.control,
  })
    .filter((site) => Math.abs(gain(site, from, to)) <= 4 * grown);
  return total(all, from, to) < grown / 2;
}

/** Rounds without requests show whether a backlog drains, and what the growth follows. */
function afterQuiet(samples: readonly LineSample[]): Judgement {
  const { sites } = judge(samples.slice(0, -1), true);
  const [b, c, quiet] = samples.slice(-3) as [
    LineSample,
    LineSample,
    LineSample,
  ];
  const share = total(sites, c, quiet) / total(sites, b, c);
  if (quiet.question === "lost" && share < -1 / 8) {
    return { state: "clear", sites: [] };
  }
  const follows = share >= 1 ? "time" : share <= 1 / 4 ? "requests" : undefined;
  return { state: "leak", sites, follows };
}

/** Returns the smallest growth between two samples that counts, in bytes. */
export function floorOf(from: LineSample, to: LineSample): number {
  const rounds = to.rounds - from.rounds;
  const lost = to.question === "lost" ? to.unanswered - from.unanswered : 0;
  const isSampled = Object.values(to.live).some(([objects]) => objects === 0);
  return Math.max(
    FLOOR.least * rounds,
    Math.min(BYTES_PER_LOST * lost, FLOOR.most * rounds),
    isSampled ? SAMPLED_FLOOR : 0,
  );
}

function grows(site: string, from: LineSample, to: LineSample): boolean {
  return gain(site, from, to) > 0 && isChanging(site, from, to);
}

function isChanging(site: string, from: LineSample, to: LineSample): boolean {
  const [objects, bytes] = to.live[site] ?? [0, 0];
  const noise = objects === 0 ? NOISE * Math.sqrt(bytes) : 0;
  return Math.abs(gain(site, from, to)) >= Math.max(floorOf(from, to), noise);
}

/** Returns a site's bytes, or its objects, beyond those of the run without loss. */
export function levelOf(
  site: string,
  { live, control }: LineSample,
  of: 0 | 1 = 1,
): number {
  return (live[site]?.[of] ?? 0) - (control?.[site]?.[of] ?? 0);
}

function gain(site: string, from: LineSample, to: LineSample): number {
  return levelOf(site, to) - levelOf(site, from);
}

export function total(
  sites: readonly string[],
  from: LineSample,
  to: LineSample,
): number {
  return sites.reduce((sum, site) => sum + gain(site, from, to), 0);
}
