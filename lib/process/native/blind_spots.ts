/** Finds the bugs between threads that tracing can't show in a test's programs. */
import type { BlindSpot } from "../machine.ts";
import type { Executable } from "./executable.ts";

/** @param hasBreakpoints Whether this machine stops a thread at a hardware breakpoint. */
export function blindSpotsOf(
  programs: readonly Executable[],
  hasBreakpoints: () => boolean,
): BlindSpot[] {
  const spots: BlindSpot[] = [];
  // A wrapper, such as `go run`, needs no detector of its own.
  if (!programs.some(({ detectsRaces }) => detectsRaces)) {
    if (programs.some(({ runtime }) => runtime === "go")) {
      spots.push("go-races");
    } else if (programs.some(({ hasCppThreads }) => hasCppThreads)) {
      spots.push("cpp-races");
    }
  }
  const hasLocks = programs.some(({ lockSites }) =>
    lockSites.flat().length > 0
  );
  return hasLocks && !hasBreakpoints() ? [...spots, "locks"] : spots;
}
