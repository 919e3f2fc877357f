/**
 * Decides from the samples of one scenario whether a site leaks. A site is a
 * place that holds memory, usually a line of code.
 *
 * Samples are taken after 1, 2, 4, 8, … identical rounds, and timeouts expire
 * in every round. A leak therefore grows by the same amount per round, while
 * memory that depends only on the peak load levels off.
 */
import { leakyLibraryOf } from "./probes.ts";
import {
  dataOf,
  eventsOf,
  gainOf,
  isAboutReplies,
  isNeverData,
  levelOf,
  type LineSample,
  siteOf,
} from "./samples.ts";
import { THRESHOLDS } from "./thresholds.ts";

/** The answer so far. `sites` has the ids of the growing sites, the fastest first. */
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
    /** The growth has just stopped, or has just begun with a jump. A few more rounds show whether a leak goes on. */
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

type Three = [LineSample, LineSample, LineSample];

export function judge(samples: readonly LineSample[]): Judgement {
  if (samples.length < 3) return { state: "open", sites: [] };
  if (samples.at(-1)!.isQuiet) return afterQuiet(samples);
  const [a, b, c] = samples.slice(-3) as Three;
  const earlier = samples.slice(0, -1);
  const [now, before] = [growthAt(samples), growthAt(earlier)];
  const steady = steadyAt(samples);
  const leaking = steady.filter((id) =>
    isNeverData(siteOf(id, c)!) || !now.mayHaveMoved && !before.mayHaveMoved
  );
  if (leaking.length > 0) return { state: "steady", sites: leaking };
  if (steady.length > 0 && now.hasMoved && before.hasMoved) {
    return { state: "like-data", sites: steady };
  }
  const mayGoOn = (id: string) => !isNew(id, b, c) || before.sites.includes(id);
  if (now.sites.some(mayGoOn)) return { state: "open", sites: now.sites };
  const rising = stillRising(samples);
  if (rising.length > 0) return { state: "open", sites: rising };
  if (lackOf(samples) || lacksReplies(samples)) {
    const state = c.rounds < THRESHOLDS.rounds ? "open" : "too-few";
    return { state, sites: [] };
  }
  const isSettled = now.sites.length === 0 &&
    before.sites.every((id) => isNew(id, a, b)) &&
    stillRising(earlier).length === 0;
  return { state: isSettled ? "clear" : "level", sites: now.sites };
}

/** Returns the sites that have grown with the last two samples, at about the same speed. */
function steadyAt(samples: readonly LineSample[]): string[] {
  if (samples.length < 3) return [];
  const [a, b, c] = samples.slice(-3) as Three;
  const { least, most } = THRESHOLDS.speed;
  const before = growthAt(samples.slice(0, -1)).sites;
  return growthAt(samples).sites.filter((id) => {
    const change = speedOf([id], b, c) / speedOf([id], a, b);
    return before.includes(id) && change >= least && change <= most;
  });
}

/**
 * Returns the sites that grew steadily earlier, and are still growing. This
 * keeps track of a small leak whose latest step was below the threshold.
 */
function stillRising(samples: readonly LineSample[]): string[] {
  const speedAt = (id: string, count: number) =>
    speedOf([id], samples[count - 2]!, samples[count - 1]!);
  const rising = samples.flatMap((_, count) =>
    steadyAt(samples.slice(0, count)).filter((id) =>
      speedAt(id, samples.length) > THRESHOLDS.little * speedAt(id, count)
    )
  );
  // A site counts as still growing only if it is larger than in all earlier
  // samples.
  return [...new Set(rising)].filter((id) =>
    samples.slice(0, -1)
      .every((earlier) => gainOf([id], earlier, samples.at(-1)!) > 0)
  );
}

/**
 * Whether a site has grown by a larger factor than resizing a table explains.
 * That usually means that its code ran for the first time.
 */
function isNew(id: string, from: LineSample, to: LineSample): boolean {
  const before = from.live[id]?.bytes ?? 0;
  return to.live[id]!.bytes > THRESHOLDS.speed.most * before;
}

/**
 * Checks that enough messages and RPCs were lost to justify a pass. If not,
 * returns the actual and the required number.
 */
export function lackOf(
  samples: readonly LineSample[],
): { count: number; needed: number; areRpcs: boolean } | undefined {
  const [first, last] = [samples[0]!, samples.at(-1)!];
  const since = (name: "unanswered" | "delivered" | "rpcs") =>
    last[name] - first[name];
  // Require a minimum only if the nodes send messages that can be lost. In the
  // scenario "lost", any message between nodes shows that. In an outage, only
  // recent ones do, because the nodes may have given up retrying.
  const hasTraffic = last.question === "lost"
    ? since("unanswered") + since("delivered") > 0
    : last.unanswered > samples.at(-2)!.unanswered;
  if (!hasTraffic) return undefined;
  const { rpcs } = THRESHOLDS.lost;
  const messages = eventsForPass(samples);
  if (since("unanswered") < messages) {
    return { count: since("unanswered"), needed: messages, areRpcs: false };
  }
  return since("rpcs") > 0 && since("rpcs") < rpcs
    ? { count: since("rpcs"), needed: rpcs, areRpcs: true }
    : undefined;
}

function lacksReplies(samples: readonly LineSample[]): boolean {
  const { question, released } = samples.at(-1)!;
  return isAboutReplies(question) && released < eventsForPass(samples);
}

/** Returns the number of faults after which even a small leak would show. */
function eventsForPass(samples: readonly LineSample[]): number {
  const { messages, bytesEach } = THRESHOLDS.lost;
  return Math.max(messages, Math.ceil(2 * sampledFloorOf(samples) / bytesEach));
}

/** The growth since the sample before. */
interface Growth {
  sites: string[];
  /**
   * Whether other sites hold correspondingly less than in the run without loss.
   * The growth may then be data that arrived by another route, and was
   * allocated on another line.
   */
  mayHaveMoved: boolean;
  /**
   * Like `mayHaveMoved`, but counting only differences that exceed the noise.
   */
  hasMoved: boolean;
}

function growthAt(samples: readonly LineSample[]): Growth {
  const [from, to] = samples.slice(-2) as [LineSample, LineSample];
  const gain = (id: string) => gainOf([id], from, to);
  const mayBeData = (id: string) => !isNeverData(siteOf(id, to)!);
  const floor = floorOf(samples);
  // For a leaky library, base the threshold on lost RPCs alone. Otherwise many
  // heartbeats would raise it, and hide the leaked callbacks.
  const libraryFloor = floorOf(samples, to.rpcs || eventsOf(to));
  // A site must exceed all its earlier samples. If it only returns to an
  // earlier size, it is just fluctuating.
  const sites = Object.keys(to.live)
    .filter((id) =>
      samples.slice(0, -1).every((earlier) =>
        gainOf([id], earlier, to) - slackOf(id, earlier, to) >=
          Math.max(
            leakyLibraryOf(siteOf(id, to)!) ? libraryFloor : floor,
            noiseOf(id, to),
          )
      )
    )
    .sort((x, y) => gain(y) - gain(x));
  const grown = gainOf(sites.filter(mayBeData), from, to);
  const explains = (ids: string[]) =>
    -gainOf(ids, from, to) >= THRESHOLDS.most * grown;
  const lacking = Object.keys(to.control ?? {})
    .filter((id) => mayBeData(id) && gain(id) < 0);
  return {
    sites,
    mayHaveMoved: explains(lacking),
    hasMoved: explains(lacking.filter((id) => -gain(id) > noiseOf(id, to))),
  };
}

/**
 * Returns the threshold in bytes below which growth is ignored. It applies to
 * the second half of the run, which is the usual distance between the last two
 * samples.
 */
export function floorOf(
  samples: readonly LineSample[],
  events: number = eventsOf(samples.at(-1)!),
): number {
  const { bytesPerEvent, bytesPerRound } = THRESHOLDS;
  const { nodes, rounds } = samples.at(-1)!;
  const whole = Math.min(
    bytesPerEvent * events,
    bytesPerRound * nodes * rounds,
  );
  return Math.max(whole / 2, sampledFloorOf(samples));
}

/**
 * Returns the noise threshold of a sampling probe, or 0 for other probes. A
 * sampling probe also counts the code of functions that run for the first time,
 * so the threshold rises with the program's initial size.
 */
export function sampledFloorOf(
  [first]: readonly Pick<LineSample, "live" | "bytes">[],
): number {
  const isSampled = Object.values(first!.live)
    .some(({ site, objects }) => objects === 0 && !site.variable);
  return isSampled ? THRESHOLDS.noise * Math.sqrt(first!.bytes) : 0;
}

/** Returns how many bytes a site's size may vary by chance. */
function noiseOf(id: string, sample: LineSample): number {
  const held = sample.live[id];
  const sampled = held?.objects === 0 ? held.bytes : 0;
  return THRESHOLDS.noise * Math.sqrt(Math.max(sampled, dataOf(id, sample)));
}

/**
 * Returns the growth in bytes that a table's spare capacity can explain. With
 * the same data, a table may be twice as large in one run as in the other. It
 * then has more bytes, but no more objects.
 */
function slackOf(id: string, from: LineSample, to: LineSample): number {
  const isCounted = to.live[id]!.objects > 0;
  const hasMoreObjects =
    gainOf([id], from, to, "objects") >= to.rounds - from.rounds;
  return isCounted && !hasMoreObjects
    ? Math.max(0, dataOf(id, to) - dataOf(id, from))
    : 0;
}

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
function afterQuiet(samples: readonly LineSample[]): Judgement {
  const { little, speed } = THRESHOLDS;
  const { sites: steady } = judge(samples.slice(0, -1));
  const [b, c, quiet] = samples.slice(-3) as Three;
  const drained = steady
    .filter((id) => gainOf([id], c, quiet) < -little * gainOf([id], b, c));
  // If a backlog has drained, ignore tables too: they keep their capacity when
  // they are emptied.
  const sites = drained.length === 0
    ? steady
    : steady.filter((id) => !drained.includes(id) && !isTable(id, c));
  if (sites.length === 0) return { state: "clear", sites };
  const share = speedOf(sites, c, quiet) / speedOf(sites, b, c);
  const follows = share >= speed.least
    ? "time"
    : share <= little
    ? "requests"
    : undefined;
  return { state: "leak", sites, follows };
}

/**
 * Whether a site consists of large blocks, such as hash tables, so that its
 * number of objects doesn't reveal its number of entries. All sites of a
 * sampling probe are treated this way.
 */
function isTable(id: string, sample: LineSample): boolean {
  const { unit, variable } = siteOf(id, sample) ?? {};
  const objects = levelOf(id, sample, "objects");
  return !(objects > 0 && (unit ?? variable)) &&
    levelOf(id, sample) >= objects * THRESHOLDS.objectBytes;
}

/** Estimates the number of entries that the growing sites have in each node. An entry may consist of several objects. */
export function entriesOf(ids: readonly string[], sample: LineSample): number {
  // Nodes that are stuck lose few messages, but each request may add an entry.
  const events = sample.released || Math.max(eventsOf(sample), sample.writes);
  const estimates = ids.map((id) => {
    if (isTable(id, sample)) return events;
    const { unit, variable } = siteOf(id, sample)!;
    const objects = levelOf(id, sample, "objects");
    return unit ?? variable ? objects : Math.min(objects, events);
  });
  return Math.ceil(Math.min(...estimates) / sample.nodes);
}
