/** The kinds of bugs that a search which passed couldn't have found. */
import { isNonEmpty } from "../../util/non_empty.ts";
import {
  type BlindSpot,
  type Coverage,
  LOCK_COVERAGES,
} from "../languages/runtime.ts";
import { RUNTIMES } from "../languages/runtimes.ts";

/** Returns the coverage of several runs or nodes together. */
export function joinCoverage(
  all: readonly (Coverage | undefined)[],
): Coverage | undefined {
  const known = all.filter((coverage) => coverage !== undefined);
  if (!isNonEmpty(known)) return undefined;
  const [first] = known;
  const withPauses = known.find(({ pauses }) => pauses !== "none");
  const rank = ({ locks }: Coverage) => LOCK_COVERAGES.indexOf(locks);
  const withBestLocks = known.reduce((a, b) => rank(b) > rank(a) ? b : a);
  return {
    ...first,
    hasThreads: known.some(({ hasThreads }) => hasThreads),
    pauses: withPauses?.pauses ?? first.pauses,
    locks: withBestLocks.locks,
  };
}

export function hasBlindSpot(
  search: Coverage | undefined,
  kind: BlindSpot["kind"],
): boolean {
  return search !== undefined &&
    spotsOfRuntime(search).some((spot) => spot.kind === kind);
}

function spotsOfRuntime(search: Coverage): readonly BlindSpot[] {
  const runtime = RUNTIMES.find(({ name }) => name === search.runtime);
  return runtime?.blindSpots(search) ?? [];
}

/** The steps that this machine needs before a search can find more. */
export interface Advice {
  /** The way to make native programs run in virtual time, if they can't. */
  forNative?: string | undefined;
  /** The way to get the race detector, if Gyre's own build has failed to add it. */
  forDetector?: string | undefined;
}

/**
 * Lists each kind of bug that the search couldn't find, and how to check for
 * it. Leaks are always listed, because short runs can't reveal them.
 *
 * @param unchecked The bugs that this workload can't reveal.
 */
export function describeBlindSpots(
  search: Coverage,
  { forNative, forDetector }: Advice = {},
  unchecked: readonly string[] = [],
): string[] {
  const pauses = search.pauses ?? "none";
  const inRuntime = spotsOfRuntime({ ...search, pauses }).map((spot) =>
    spot.kind === "data-races" && forDetector
      ? { ...spot, step: forDetector }
      : spot
  );
  const spots = [
    ...spotsOfMachine(search, forNative),
    ...inRuntime,
    { bugs: "leaks", step: "use gyre leaks" },
  ];
  return [...unchecked, ...spots.map(({ bugs, step }) => `${bugs} (${step})`)];
}

function spotsOfMachine(
  { machine, locks }: Coverage,
  forNative: string | undefined,
): Pick<BlindSpot, "bugs" | "step">[] {
  const how = forNative ? `: ${forNative}` : "";
  if (machine === "real") {
    const bugs = "rare timings and thread switches";
    return [{ bugs, step: `search in virtual time${how}` }];
  }
  if (machine !== "wasm") return [];
  const bugs = locks === "stopped"
    ? "thread switches in libraries and at system calls"
    : "thread switches in WebAssembly";
  return [{ bugs, step: `search with a native build${how}` }];
}
