/**
 * Gyre's support for Go: building, reading stacks and race reports, and advice
 * on common mistakes.
 */
import type { BlindSpot, Coverage, Runtime } from "../runtime.ts";
import { atLocks } from "../shared/blind_spots.ts";
import { startsOf } from "../shared/machine_code.ts";
import { compiler } from "./build.ts";
import { leakyLibrary } from "./leaky_library.ts";
import { observer } from "./observer.ts";
import { lockSites, ownFunctions } from "./locks.ts";
import { sourcesOf } from "./sources.ts";
import { errors, races, stacks } from "./stacks.ts";
import { canPollInput } from "./stdin.ts";
import { functionsOf } from "./tables.ts";

/** The runtime for Go. */
export const go: Runtime = {
  name: "Go",
  sources: { endings: ["go"], isCompiled: true },
  recognizes: ({ has }) => has("\xff Go buildinf:") || has("go:buildid"),
  blindSpots,
  compiler,
  sourcesOf,
  variables(env, virtual) {
    if (virtual === undefined) return env;
    return {
      // Each further processor spins and sleeps, and the tracer must stop the
      // program at each of those system calls.
      GOMAXPROCS: virtual.interleaves ? "2" : "1",
      // A thread is stopped only at system calls, so a signal can't preempt it sooner.
      GODEBUG: "asyncpreemptoff=1",
      ...env,
    };
  },
  errors,
  stacks,
  races,
  lockSites,
  ownFunctions,
  canPollInput,
  prelude(elf) {
    const [endAddress] = startsOf(functionsOf(elf), /^runtime\.randinit$/);
    return endAddress === undefined ? undefined : { endAddress };
  },
  hasFramePointers: true,
  probe: { leakyLibrary },
  observer,
  advice: {
    launcher: "go run",
    yielding: {
      symbol: "os/signal.Notify",
      reason: "In WebAssembly, Go does so after a call of signal.Notify",
    },
    browserBuild: {
      imports: /^go(js)?\.runtime\.wasmExit$/,
      fix: "use GOOS=wasip1 instead of GOOS=js",
    },
    rounding: "Reply in Maelstrom's Go library rounds large numbers.",
    secondInit:
      `Maelstrom's Go library answers "init" by itself, so a handler for it must not reply.`,
    // A loop may change its own map, so only another goroutine causes this error.
    knownErrors: [{
      error: /fatal error: concurrent map /,
      fix:
        "lock the same mutex around each use of that map, including the whole of a loop over it",
    }],
  },
};

/** Returns the kinds of bugs that a search could not have found. */
function blindSpots(search: Coverage): BlindSpot[] {
  if (search.detectsRaces) return atLocks(search);
  const step = search.machine === "wasm"
    ? "build with go build -race, and add --real-time"
    : "build with go build -race";
  return [{ kind: "data-races", bugs: "data races", step }, ...atLocks(search)];
}
