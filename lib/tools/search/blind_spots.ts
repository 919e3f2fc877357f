/** The kinds of bugs that a search which passed couldn't have found. */
import { type Coverage, LOCK_COVERAGES } from "../languages/runtime.ts";
import { RUNTIMES } from "../languages/runtimes.ts";

/** Returns the coverage of several runs or nodes together. */
export function joinCoverage(
  all: readonly (Coverage | undefined)[],
): Coverage | undefined {
  const known = all.filter((one) => one !== undefined);
  return known[0] && {
    ...known[0],
    hasThreads: known.some(({ hasThreads }) => hasThreads),
    locks: LOCK_COVERAGES.findLast((best) =>
      known.some(({ locks }) => locks === best)
    )!,
  };
}

/**
 * Lists each kind of bug that the search couldn't find, and how to check for
 * it. Leaks are always listed, because short runs can't reveal them.
 *
 * @param forNative Advice on how to make native programs run in virtual time,
 * if they can't on this machine.
 * @param unchecked The bugs that this workload can't reveal.
 */
export function blindSpotsOf(
  search: Coverage,
  forNative?: string,
  unchecked: readonly string[] = [],
): string[] {
  const runtime = RUNTIMES.find(({ name }) => name === search.runtime);
  const how = forNative ? `: ${forNative}` : "";
  const native = `search with a native build${how}`;
  const spots = [
    ...search.machine === "wasm"
      ? [{
        bugs: search.locks === "stopped"
          ? "thread switches in libraries and at system calls"
          : "thread switches in WebAssembly",
        step: native,
      }]
      : [],
    ...search.machine === "real"
      ? [{
        bugs: "rare timings and thread switches",
        step: `search in virtual time${how}`,
      }]
      : [],
    ...runtime?.blindSpots(search) ?? [],
    { bugs: "leaks", step: "use gyre leaks" },
  ];
  return [...unchecked, ...spots.map(({ bugs, step }) => `${bugs} (${step})`)];
}
