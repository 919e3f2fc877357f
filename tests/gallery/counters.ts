/** V8's counters of the code that has run in this thread. `deno test --coverage` shares them. */
import type { Profiler } from "node:inspector";
import { Session } from "node:inspector/promises";
import { join } from "node:path";
import { LIB_URL } from "../../lib/tools/util/installation.ts";

/** Ends a count, and returns its results. */
export type EndCount = () => Promise<Profiler.ScriptCoverage[]>;

const COVERAGE = Deno.env.get("DENO_COVERAGE_DIR");
const SHARED_COUNT = COVERAGE ? sharedCount(COVERAGE) : undefined;

export function startCount(): EndCount {
  return SHARED_COUNT ?? ownCount();
}

/** Counting makes all code slower, so it stops at the end. */
function ownCount(): EndCount {
  const session = countingSession();
  return async () => {
    const { result } = await session.post("Profiler.takePreciseCoverage");
    await session.post("Profiler.stopPreciseCoverage");
    session.disconnect();
    return result;
  };
}

/** Never stops, because V8 would then count each function that has started as fully covered. */
function sharedCount(folder: string): EndCount {
  const session = countingSession();
  return async () => {
    const { result } = await session.post("Profiler.takePreciseCoverage");
    // Reading the counters resets them, so Deno would miss these counts.
    for (const script of result.filter(({ url }) => url.startsWith(LIB_URL))) {
      const file = join(folder, `${crypto.randomUUID()}.json`);
      Deno.writeTextFileSync(file, JSON.stringify(script));
    }
    return result;
  };
}

function countingSession(): Session {
  const session = new Session();
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.startPreciseCoverage", {
    callCount: true,
    detailed: true,
  });
  return session;
}
