/** Made-up samples and results of `gyre leaks`. */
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
