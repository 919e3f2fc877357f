/** The measurements of a question, and the amounts that follow from them. */
import type { Site } from "../../runtimes/runtime.ts";
import type { Counts, Sample } from "../sample.ts";
import { leakyLibraryOf, type Live } from "./probes.ts";

/** Does something grow in a healthy cluster, remain for each lost message, or grow in an outage? */
export const QUESTIONS = ["healthy", "lost", "outage"] as const;
export type Question = typeof QUESTIONS[number];

export interface LineSample extends Sample {
  question: Question;
  nodes: number;
  rounds: number;
  /** Whether the rounds since the sample before had no requests. */
  isQuiet: boolean;
  /** The number of messages between nodes that have arrived. */
  delivered: number;
  /** The number of requests with new data. */
  writes: number;
  live: Live;
  /** For the question "lost": the same run without loss. */
  control?: Live;
}

export type Quantity = "objects" | "bytes";

/** Goroutines, threads, tasks, files and a leaky library's callbacks are never data that a node needs. */
export function isNeverData(site: Site): boolean {
  return site.unit !== undefined || leakyLibraryOf(site) !== undefined;
}

export function siteOf(id: string, sample: LineSample): Site | undefined {
  return (sample.live[id] ?? sample.control?.[id])?.site;
}

/** Returns the level of a site. If it may be data, that is its excess over the run without loss. */
export function levelOf(
  id: string,
  sample: LineSample,
  quantity: Quantity = "bytes",
): number {
  return (sample.live[id]?.[quantity] ?? 0) - dataOf(id, sample, quantity);
}

/** Returns the amount of a site that the run without loss needs, too. */
export function dataOf(
  id: string,
  { control }: LineSample,
  quantity: Quantity = "bytes",
): number {
  const held = control?.[id];
  return held && !isNeverData(held.site) ? held[quantity] : 0;
}

/** Returns the rise of the level of some sites. */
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

/** Counts the lost RPCs since a sample, or all lost messages if none has asked for a reply. */
export function lostOf(
  to: Counts,
  from: Counts,
): { count: number; areRpcs: boolean } {
  const rpcs = to.rpcs - from.rpcs;
  return { count: rpcs || to.unanswered - from.unanswered, areRpcs: rpcs > 0 };
}

/** Counts the requests with new data since a sample, or all requests if there were only reads. */
export function requestsOf(to: LineSample, from: LineSample): number {
  return to.writes - from.writes || to.requests - from.requests;
}

export function hasLostMessages(samples: readonly LineSample[]): boolean {
  return samples.some(({ unanswered }) => unanswered > 0);
}

/** Returns the number of events so far that may each leave something behind. */
export function eventsOf(sample: LineSample): number {
  return sample.question === "lost" && sample.unanswered || sample.requests;
}
