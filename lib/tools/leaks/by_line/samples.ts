/**
 * The samples of a leak check with probes, and the quantities derived from
 * them. A sample has the live memory of each site, which is a place that holds
 * memory, usually a source line. Each sample belongs to a question, such as "do
 * lost messages leave memory behind?".
 */
import type { Site } from "../../languages/runtime.ts";
import type { Counts, Sample } from "../sample.ts";
import { leakyLibraryOf, type Live } from "./probes.ts";
import { isAboutReplies, type Question } from "./questions.ts";

/** The state of a cluster after a number of rounds of requests and faults. */
export interface LineSample extends Sample {
  question: Question;
  nodes: number;
  rounds: number;
  /** Whether the sample is a part of a wait, which has hardly any requests. */
  isQuiet: boolean;
  /** The number of messages between nodes that have arrived. */
  delivered: number;
  /** The number of requests with new data. */
  writes: number;
  /**
   * The number of replies from peers. In a run that silences the services, it
   * counts their replies instead.
   */
  answers: number;
  /** The number of replies that have arrived late, or a second time. */
  released: number;
  /** The memory of each site, by the site's id. */
  live: Live;
  /**
   * The memory of a control cluster, which gets the same requests without the
   * question's fault. With several controls, each site has its largest size.
   */
  control?: Live;
}

export function isLineSample(sample: Sample): sample is LineSample {
  return "live" in sample;
}

/** The samples between which a question's growth is reported. */
export interface Span {
  from: LineSample;
  to: LineSample;
}

/** Returns the span from the first sample to the last sample that is no part of a wait. */
export function spanOf(samples: readonly LineSample[]): Span | undefined {
  const [from] = samples;
  const to = samples.findLast(({ isQuiet }) => !isQuiet);
  return from && to ? { from, to } : undefined;
}

/** Splits samples into the wait at their end, which may be empty, and those before it. */
export function splitAtWait(
  samples: readonly LineSample[],
): Record<"before" | "wait", LineSample[]> {
  const start = samples.findLastIndex(({ isQuiet }) => !isQuiet) + 1;
  return { before: samples.slice(0, start), wait: samples.slice(start) };
}

/** Returns the last two items in order, or `undefined` if there are fewer. */
export function lastTwo<T>(items: readonly T[]): [T, T] | undefined {
  const [a, b] = items.slice(-2);
  return a === undefined || b === undefined ? undefined : [a, b];
}

/** Returns the last three items in order, or `undefined` if there are fewer. */
export function lastThree<T>(items: readonly T[]): [T, T, T] | undefined {
  const first = items.at(-3);
  const others = lastTwo(items);
  return first === undefined || !others ? undefined : [first, ...others];
}

/** A measure of a site's size. */
export type Quantity = "objects" | "bytes";

/**
 * Whether a site holds goroutines, threads, tasks, files or a leaky library's
 * callbacks, which are never data that a node needs.
 */
export function isNeverData(site: Site): boolean {
  return site.unit !== undefined || leakyLibraryOf(site) !== undefined;
}

/** Returns the site with an id, if the cluster or its control has memory there. */
export function siteOf(id: string, sample: LineSample): Site | undefined {
  return (sample.live[id] ?? sample.control?.[id])?.site;
}

/** Whether the growth of a site could be data that the nodes need. */
export function mayBeData(id: string, sample: LineSample): boolean {
  const site = siteOf(id, sample);
  return site === undefined || !isNeverData(site);
}

/** Whether a site belongs to a library that is known to leak RPC callbacks. */
export function isInLeakyLibrary(id: string, sample: LineSample): boolean {
  const site = siteOf(id, sample);
  return site !== undefined && leakyLibraryOf(site) !== undefined;
}

/**
 * Returns the size of a site without its legitimate data, which
 * {@linkcode dataOf} defines.
 */
export function levelOf(
  id: string,
  sample: LineSample,
  quantity: Quantity = "bytes",
): number {
  return (sample.live[id]?.[quantity] ?? 0) - dataOf(id, sample, quantity);
}

/**
 * Returns how much of a site counts as legitimate data: its size in the
 * control cluster.
 *
 * Threads and the like are never data, so the result for them is 0. Questions
 * about late or repeated replies are the exception: they must not blame those
 * replies for anything that also grows without them.
 */
export function dataOf(
  id: string,
  { control, question }: LineSample,
  quantity: Quantity = "bytes",
): number {
  const held = control?.[id];
  if (held === undefined) return 0;
  const isLegitimate = isAboutReplies(question) || !isNeverData(held.site);
  return isLegitimate ? held[quantity] : 0;
}

/** Returns all memory of a sample, minus the data of its control. */
export function excessOf(sample: LineSample): number {
  const data = Object.keys(sample.control ?? {})
    .filter((id) => mayBeData(id, sample))
    .reduce((sum, id) => sum + dataOf(id, sample), 0);
  return sample.bytes - data;
}

/** Returns the difference in a site's size between two measurements. */
export function changeOf(
  id: string,
  from: Live = {},
  to: Live = {},
): Record<Quantity, number> {
  return {
    objects: (to[id]?.objects ?? 0) - (from[id]?.objects ?? 0),
    bytes: (to[id]?.bytes ?? 0) - (from[id]?.bytes ?? 0),
  };
}

/**
 * Returns the total increase of {@linkcode levelOf} for some sites between two
 * samples.
 */
export function gainOf(
  ids: readonly string[],
  from: LineSample,
  to: LineSample,
  quantity: Quantity = "bytes",
): number {
  return ids.reduce(
    (sum, id) => sum + levelOf(id, to, quantity) - levelOf(id, from, quantity),
    0,
  );
}

/**
 * Counts the lost RPCs in a span, or all lost messages if none has asked for a
 * reply. In `Counts`, these are `rpcs` and `unanswered`.
 */
export function countLost(
  { from, to }: { from: Counts; to: Counts },
): { count: number; areRpcs: boolean } {
  const rpcs = to.rpcs - from.rpcs;
  if (rpcs > 0) return { count: rpcs, areRpcs: true };
  return { count: to.unanswered - from.unanswered, areRpcs: false };
}

/**
 * Counts the requests with new data in a span, or all requests if there were
 * only reads.
 */
export function countRequests({ from, to }: Span): number {
  const writes = to.writes - from.writes;
  return writes > 0 ? writes : to.requests - from.requests;
}

/** Whether any message was lost up to one of the samples. */
export function hasLostMessages(samples: readonly LineSample[]): boolean {
  return samples.some(({ unanswered }) => unanswered > 0);
}

/**
 * Counts the events so far that could each have leaked something: the lost
 * messages or the replies that the question is about, and otherwise requests.
 */
export function countEvents(sample: LineSample): number {
  const { question, unanswered, released, requests } = sample;
  const faults = question === "lost" ? unanswered : released;
  return faults > 0 ? faults : requests;
}
