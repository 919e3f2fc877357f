/** Made-up samples and results of `gyre leaks`. */
import type { Site } from "../../../lib/tools/languages/runtime.ts";
import type { Held } from "../../../lib/tools/leaks/by_line/probes.ts";
import type { LineSample } from "../../../lib/tools/leaks/by_line/samples.ts";
import { noCounts, type Sample } from "../../../lib/tools/leaks/sample.ts";
import type { ByLine, Leak } from "../../../lib/tools/leaks/verdict.ts";

export function sample(changes: Partial<Sample> = {}): Sample {
  return { ms: 0, bytes: 0, threads: 0, files: 0, ...noCounts(), ...changes };
}

export function lineSample(changes: Partial<LineSample> = {}): LineSample {
  const counts = { delivered: 0, writes: 0, answers: 0, released: 0 };
  return {
    question: "lost",
    nodes: 3,
    rounds: 1,
    isQuiet: false,
    ...sample(),
    ...counts,
    live: {},
    ...changes,
  };
}

export function byLine(changes: Partial<ByLine> = {}): ByLine {
  return {
    nodes: 3,
    deadlineMs: 60_000,
    isRealTime: false,
    cleared: [],
    sites: [],
    ...changes,
  };
}

export function leak(changes: Partial<Leak> = {}): Leak {
  return {
    verdict: "leak",
    resource: "bytes",
    per: "message",
    each: 80,
    hourly: 2e6,
    usesGoLibrary: false,
    ...changes,
  };
}

/** Returns the memory of a site, which is a line unless `site` says more. */
export function held(bytes: number, objects = 1, site: Site = {}): Held {
  return { site: { file: "a", ...site }, objects, bytes };
}

/** A site that has called the leaking function of Go's library. */
export const IN_LIBRARY: Site = { calls: "x/maelstrom/demo/go.(*Node).RPC" };
