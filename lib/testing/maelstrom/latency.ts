/** Draws random network latencies from Maelstrom's distributions. */
import type { Random } from "../../util/random.ts";

/** A distribution of latencies, as in Maelstrom. */
export interface Latency {
  /**
   * "constant" is always the mean; "uniform" is from 0 to twice the mean;
   * "exponential" is mostly short and sometimes very long.
   */
  distribution: "constant" | "uniform" | "exponential";
  /** The mean, in ms. */
  meanMs: number;
}

/** The names of the supported latency distributions. */
export const DISTRIBUTIONS: readonly Latency["distribution"][] = [
  "constant",
  "uniform",
  "exponential",
];

/** Returns a random latency, in whole µs. */
export function drawLatencyUs(latency: Latency, random: Random): number {
  const meanUs = latency.meanMs * 1000;
  switch (latency.distribution) {
    case "constant":
      return Math.round(meanUs);
    case "uniform":
      return random.int(Math.round(2 * meanUs) + 1);
    case "exponential":
      return Math.round(random.exponential() * meanUs);
  }
}
