/** Prepares the search of `gyre sim --bin`: builds the program, and chooses its engine. */
import { capacityOfMachine } from "../../tools/process/capacity.ts";
import { lackOfNative } from "../../tools/process/native/open.ts";
import { realMachine } from "../../tools/process/open_machine.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import type { Engine } from "../../tools/search/engine.ts";
import type { RunSpace } from "../../tools/search/programs/draw_run.ts";
import { ProgramEngine } from "../../tools/search/programs/engine.ts";
import { playIn, type Task } from "../../tools/search/programs/tasks.ts";
import {
  MAX_RUNS,
  NOT_IN_REAL_TIME,
  RealTimeEngine,
} from "../../tools/search/real_time/engine.ts";
import { Runs } from "../../tools/search/real_time/runs.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import { Workers } from "../../tools/search/workers.ts";
import { build } from "../shared/build.ts";
import type { RunContext, Workshop } from "../shared/challenges/command.ts";
import type { SimRequest } from "./flags.ts";
import { programSearchOf } from "./program_options.ts";

/**
 * The wait before the final requests of a run that only looks for data races,
 * in ms. It gives the nodes' timers a chance to fire.
 */
const RACE_RECOVERY_MS = 1000;

/** A search, ready to start. */
export interface Prepared {
  plan: SearchPlan;
  /** The test that its runs are variants of, if it has a program. */
  test?: RunSpace["test"];
  workers: Pick<Workers<unknown>, "size" | "end">;
  /**
   * Returns the engine, or the reason why the nodes can't be loaded. The caller
   * must later call the functions that this adds to `cleanUps`.
   */
  start(
    context: RunContext,
    cleanUps: (() => void)[],
  ): Promise<Engine | { refusal: string }> | Engine;
  /**
   * Returns a second engine that detects data races, if the one from `start`
   * can't.
   */
  forRaces?(context: RunContext): Promise<Engine | undefined>;
  /** Says how to get the race detector, if Gyre tries to build the program with it. */
  adviseOnRaces?: (() => Promise<string>) | undefined;
}

export async function forProgram(
  request: SimRequest,
  workshop: Workshop,
): Promise<Prepared> {
  const lack = await lackOfNative();
  const asked = programSearchOf(request, lack);
  const built = asked.source &&
    await workshop.build(
      asked.source,
      asked.isRealTime ? "real-time-search" : "search",
    );
  // Only the build shows whether a source can run as WebAssembly.
  const { plan, space, source, warnings, isRealTime } = built && lack
    ? programSearchOf(request, lack, built)
    : asked;
  const { test } = space;
  if (built) test.bin = built;
  for (const line of warnings) workshop.warn(line);
  // A single seed in WebAssembly gets no second build.
  const triesDetector = !isWebAssembly(test.bin) || plan.seeds > 1;
  const advise = triesDetector && source?.compiler.adviseOnRaces;
  const adviseOnRaces = advise ? () => advise(source) : undefined;
  if (isRealTime) {
    const workers = { size: MAX_RUNS, end() {} };
    return {
      plan,
      test,
      workers,
      adviseOnRaces,
      start: ({ signal }) => inRealTime(space, signal),
    };
  }
  const stallSeconds = request.parsed.values["stall-seconds"];
  const workers = new Workers<Task>(
    "tools/search/programs/worker",
    stallSeconds,
  );
  const forRaces = async (context: RunContext) => {
    if (!source || !isWebAssembly(test.bin) || plan.seeds === 1) return;
    // If this build fails, the verdict lists data races under "Not checked".
    const bin = await build(source, "real-time-search", context.note).catch(
      () => {},
    );
    if (!bin) return;
    const brief = { ...test, bin, recoveryMs: RACE_RECOVERY_MS };
    const faults = space.faults.filter((kind) =>
      !NOT_IN_REAL_TIME.includes(kind)
    );
    return inRealTime({ ...space, test: brief, faults }, context.signal);
  };
  const start = ({ note }: RunContext) =>
    new ProgramEngine(space, playIn(workers), async () => {
      if (!source?.compiler.needsDebugForLines) return undefined;
      // If this build fails, the verdict names functions instead of lines.
      return await build(source, "debugger", note).catch(() => undefined);
    });
  return { plan, test, workers, start, forRaces, adviseOnRaces };
}

function inRealTime(space: RunSpace, signal: AbortSignal): Engine {
  const runs = new Runs(capacityOfMachine(), realMachine, signal);
  return new RealTimeEngine(space, runs);
}
