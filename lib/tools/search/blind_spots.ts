/**
 * Lists the blind spots of a search that has passed: the kinds of bugs that it
 * couldn't have found. They follow from its coverage, which says how far Gyre
 * could control the program's time and threads.
 */
import { isNonEmpty } from "../../util/non_empty.ts";
import {
  type BlindSpot,
  type Coverage,
  LOCK_COVERAGES,
} from "../languages/runtime.ts";
import { RUNTIMES } from "../languages/runtimes.ts";

/**
 * Returns the coverage of several runs or nodes together. Threads, pauses and
 * locks count if any of them had them. The other fields describe the program and
 * the machine, so the first coverage stands for all.
 */
export function joinCoverage(
  all: readonly (Coverage | undefined)[],
): Coverage | undefined {
  const coverages = all.filter((coverage) => coverage !== undefined);
  if (!isNonEmpty(coverages)) return undefined;
  const [first] = coverages;
  const withPauses = coverages.find(({ pauses }) => pauses !== "none");
  const rank = ({ locks }: Coverage) => LOCK_COVERAGES.indexOf(locks);
  const withBestLocks = coverages.reduce((a, b) => rank(b) > rank(a) ? b : a);
  const gaps = new Set(coverages.flatMap(({ pauseGaps = [] }) => pauseGaps));
  return {
    ...first,
    ...gaps.size > 0 && { pauseGaps: [...gaps].sort() },
    hasThreads: coverages.some(({ hasThreads }) => hasThreads),
    pauses: withPauses?.pauses ?? first.pauses,
    locks: withBestLocks.locks,
  };
}

/** Whether a search with this coverage can't find a kind of bug. */
export function hasBlindSpot(
  coverage: Coverage | undefined,
  kind: BlindSpot["kind"],
): boolean {
  return coverage !== undefined &&
    listRuntimeSpots(coverage).some((spot) => spot.kind === kind);
}

function listRuntimeSpots(coverage: Coverage): readonly BlindSpot[] {
  const runtime = RUNTIMES.find(({ name }) => name === coverage.runtime);
  return runtime?.blindSpots(coverage) ?? [];
}

/** The steps that this machine needs before a search can find more. */
export interface Advice {
  /** The way to make native programs run in virtual time, if they can't. */
  virtualTimeFix?: string | undefined;
  /**
   * The way to get the race detector, if Gyre's own build has failed to add it.
   */
  raceDetectorFix?: string | undefined;
}

/**
 * Lists each kind of bug that the search couldn't find, and how to check for
 * it. Leaks are always listed, because short runs can't reveal them.
 */
export function describeBlindSpots(
  coverage: Coverage,
  { virtualTimeFix, raceDetectorFix }: Advice = {},
): string[] {
  // A search that reports no pauses has paused no thread.
  const pauses = coverage.pauses ?? "none";
  const runtimeSpots = listRuntimeSpots({ ...coverage, pauses }).map((spot) =>
    spot.kind === "data-races" && raceDetectorFix
      ? { ...spot, step: raceDetectorFix }
      : spot
  );
  const spots = [
    ...listMachineSpots(coverage, virtualTimeFix),
    ...runtimeSpots,
  ];
  const withSteps = spots.map(({ bugs, step }) => `${bugs} (${step})`);
  return [...withSteps, "leaks"];
}

/** Lists the bugs that a run in real time or as WebAssembly can't reveal. */
function listMachineSpots(
  { machine, locks }: Coverage,
  virtualTimeFix: string | undefined,
): Pick<BlindSpot, "bugs" | "step">[] {
  const how = virtualTimeFix ? `: ${virtualTimeFix}` : "";
  if (machine === "real") {
    const bugs = "rare timings and thread switches";
    return [{ bugs, step: `search in virtual time${how}` }];
  }
  if (machine !== "wasm") return [];
  const hasSwitchedAtLocks = locks === "stopped";
  const bugs = hasSwitchedAtLocks
    ? "thread switches in libraries and at system calls"
    : "thread switches in WebAssembly";
  return [{ bugs, step: `search with a native build${how}` }];
}
