/** The line of a passing search on the bugs that it could not see. */
import { type Coverage, LOCK_COVERAGES } from "../../runtimes/runtime.ts";
import { RUNTIMES } from "../../runtimes/runtimes.ts";
import { listed } from "../../util/listed.ts";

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
 * Names each blind spot, and the way to check it. No short run shows a leak.
 *
 * @param forNative The change after which virtual time could run native programs, if it can't.
 * @param unchecked The blind spots of the workload.
 */
export function blindSpotLine(
  search: Coverage,
  forNative?: string,
  unchecked: readonly string[] = [],
): string {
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
  return `Not checked: ${
    listed([
      ...unchecked,
      ...spots.map(({ bugs, step }) => `${bugs} (${step})`),
    ])
  }.`;
}
