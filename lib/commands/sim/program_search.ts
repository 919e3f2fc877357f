/** Prepares the search of `gyre sim --bin`: builds the program, and chooses its engine. */
import type { Source } from "../../tools/languages/runtime.ts";
import { prepareStarts } from "../../tools/languages/runtimes.ts";
import { realMachine } from "../../tools/process/open_machine.ts";
import { isWebAssembly } from "../../tools/process/program_file.ts";
import type { Engine } from "../../tools/search/engine.ts";
import type { SearchPlan } from "../../tools/search/plan.ts";
import type { RunSpace } from "../../tools/search/programs/draw_run.ts";
import { ProgramEngine } from "../../tools/search/programs/engine.ts";
import { playIn, type Task } from "../../tools/search/programs/tasks.ts";
import {
  MAX_RUNS,
  NOT_IN_REAL_TIME,
  RealTimeEngine,
} from "../../tools/search/real_time/engine.ts";
import { Runs } from "../../tools/search/real_time/runs.ts";
import { Workers } from "../../tools/search/workers.ts";
import { build } from "../program/build.ts";
import type { RunContext, Workshop } from "../challenges/command.ts";
import { computer } from "../shared/computer.ts";
import type { SimRequest } from "./flags.ts";
import { type ProgramSearch, readProgramSearch } from "./program_options.ts";

/**
 * The wait before the final requests of a run that only looks for data races,
 * in ms. It gives the nodes' timers a chance to fire.
 */
const RACE_RECOVERY_MS = 1000;

/** A search, ready to start. */
export interface Prepared {
  plan: SearchPlan;
  /** The test that the runs are short variants of. Only the search of a program has one. */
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

/**
 * Builds the user's program, and sets up its search in virtual or real time.
 *
 * @throws {UsageError} An argument is wrong, or the program can't be built.
 */
export async function prepareProgramSearch(
  request: SimRequest,
  workshop: Workshop,
): Promise<Prepared> {
  const search = await readAndBuild(request, workshop);
  const { plan, space, source, warnings, isRealTime } = search;
  const { test } = space;
  for (const line of warnings) workshop.warn(line);
  // WebAssembly has no race detector. So a search of several seeds builds the program
  // a second time, as native code.
  const isWasm = isWebAssembly(test.bin);
  const hasSecondBuild = isWasm && plan.seeds > 1;
  const hasNativeBuild = !isWasm || hasSecondBuild;
  const adviseOnRaces = source && hasNativeBuild
    ? createRaceAdviser(source)
    : undefined;
  const common = { plan, test, adviseOnRaces };
  if (isRealTime) {
    return {
      ...common,
      // Runs in real time need no worker threads, so there are none to end.
      workers: { size: MAX_RUNS, end() {} },
      start: ({ signal }) => createRealTimeEngine(space, signal),
    };
  }
  const stallSeconds = request.parsed.values["stall-seconds"];
  const workers = new Workers<Task>(
    "tools/search/programs/worker",
    stallSeconds,
  );
  return {
    ...common,
    workers,
    start: (context) =>
      new ProgramEngine(
        space,
        playIn(workers),
        () => buildForLines(source, context),
      ),
    forRaces: async (context) =>
      source && hasSecondBuild
        ? await createRaceEngine(source, space, context)
        : undefined,
  };
}

/** Returns `undefined` if the source's compiler has no advice on its race detector. */
function createRaceAdviser(source: Source): Prepared["adviseOnRaces"] {
  const { adviseOnRaces } = source.compiler;
  return adviseOnRaces ? () => adviseOnRaces(source) : undefined;
}

/** Returns the search, with the built program in place of its source. */
async function readAndBuild(
  request: SimRequest,
  workshop: Workshop,
): Promise<ProgramSearch> {
  const lackOfVirtualTime = await computer.lackOfNative();
  const asked = readProgramSearch(request, lackOfVirtualTime);
  if (!asked.source) return await withQuickStarts(asked, workshop);
  const purpose = asked.isRealTime ? "real-time-search" : "search";
  const bin = await workshop.build(asked.source, purpose);
  // Only the build shows whether a source can run as WebAssembly, or needs real time.
  const search = lackOfVirtualTime
    ? readProgramSearch(request, lackOfVirtualTime, bin)
    : asked;
  const test = { ...search.space.test, bin };
  return { ...search, space: { ...search.space, test } };
}

/** Returns the search, with the variables that make its nodes start faster. */
async function withQuickStarts(
  search: ProgramSearch,
  workshop: Workshop,
): Promise<ProgramSearch> {
  const { space } = search;
  const env = await prepareStarts(space.test, (text) => workshop.warn(text));
  if (env === undefined) return search;
  return { ...search, space: { ...space, test: { ...space.test, env } } };
}

/** Builds the program with debug information, if its stacks need that. If the build fails, the verdict names functions instead of lines. */
async function buildForLines(
  source: Source | undefined,
  { note }: RunContext,
): Promise<string | undefined> {
  if (!source?.compiler.needsDebugForLines) return undefined;
  return await build(source, "debugger", note).catch(() => undefined);
}

/** Builds the program with the race detector, for real time. If the build fails, the verdict lists data races under "Not checked". */
async function createRaceEngine(
  source: Source,
  space: RunSpace,
  { note, signal }: RunContext,
): Promise<Engine | undefined> {
  const bin = await build(source, "real-time-search", note).catch(() =>
    undefined
  );
  if (!bin) return undefined;
  const test = { ...space.test, bin, recoveryMs: RACE_RECOVERY_MS };
  const faults = space.faults.filter((kind) =>
    !NOT_IN_REAL_TIME.includes(kind)
  );
  // An election run would outlast the few seconds that this search has.
  const shortRuns = { ...space, test, faults, lacksElections: true };
  return createRealTimeEngine(shortRuns, signal);
}

function createRealTimeEngine(space: RunSpace, signal: AbortSignal): Engine {
  const runs = new Runs(computer.measureCapacity(), realMachine, signal);
  return new RealTimeEngine(space, runs);
}
