/** `gyre sim`: searches many short runs for a failure. */
import process from "node:process";
import { capacityOfMachine } from "../process/capacity.ts";
import { isPosix } from "../process/guard.ts";
import { lackOfNative } from "../process/native/open.ts";
import { realMachine } from "../process/open_machine.ts";
import { isWebAssembly } from "../process/program_file.ts";
import { StoreError } from "../report/store.ts";
import type { Source } from "../runtimes/runtime.ts";
import type { Engine } from "../search/engine.ts";
import { NodeEngine } from "../search/nodes/engine.ts";
import { errorText } from "../search/nodes/load.ts";
import { prepareNode } from "../search/nodes/prepare.ts";
import type { Task as NodeTask } from "../search/nodes/tasks.ts";
import type { RunSpace } from "../search/programs/draw_run.ts";
import { faultsOf, ProgramEngine } from "../search/programs/engine.ts";
import { playIn, type Task } from "../search/programs/tasks.ts";
import { MAX_RUNS, RealTimeEngine } from "../search/real_time/engine.ts";
import { Runs } from "../search/real_time/runs.ts";
import { realTimeLine, Search, type SearchPlan } from "../search/search.ts";
import { WorkerError } from "../search/watched_worker.ts";
import { Workers } from "../search/workers.ts";
import { UsageError, withTrait } from "../util/command_line.ts";
import type { Self } from "./commands.ts";
import { eachChallenge } from "./each_challenge.ts";
import { onInterrupt } from "./interrupt.ts";
import { argumentsWith, type Parsed, SIM } from "./sim/flags.ts";
import { nodeSearchOf } from "./sim/node_options.ts";
import { programSearchOf } from "./sim/program_options.ts";
import { build } from "./build.ts";
import { typedCommand } from "./typed.ts";

/** The exit codes of a pass, of no verdict, and of a failure. */
const CODES = [0, 3, 1];
/** The flags that the command for a single run leaves out. */
const NOT_REPEATED = Object.fromEntries(
  withTrait(SIM.flags, "not-repeated").map((name) => [name, undefined]),
);

/** The wait before the final requests of a run that only looks for data races, in ms. Timers fire in it. */
const RACE_RECOVERY_MS = 1000;

/** A search, ready to start. */
interface Prepared {
  plan: SearchPlan;
  workers: Pick<Workers<unknown>, "size" | "end">;
  /** Returns the engine, or an exit code. It adds a function for each thing to clean up. */
  start(
    cleanUps: (() => void)[],
    signal: AbortSignal,
  ): Promise<Engine | number>;
  forRaces?: ((signal: AbortSignal) => Promise<Engine | undefined>) | undefined;
}

/** Runs `gyre sim`, and returns its exit code. */
export function main(args: readonly string[], self: Self): Promise<number> {
  return sim(args, [...self.typed, "sim"]);
}

/**
 * Runs the command, and returns its exit code.
 *
 * @param typed The command as the user types it, for the lines that repeat a run.
 */
export function sim(
  args: readonly string[],
  typed: readonly string[],
): Promise<number> {
  const isHelp = args.join(" ") === "--bin --help";
  return eachChallenge({
    line: SIM,
    codes: CODES,
    async run(parsed, args, { print }) {
      const prepare = parsed.given.includes("bin") ? forProgram : forNodes;
      const prepared = await prepare(parsed, args);
      return await search(prepared, args, typedCommand(typed), print);
    },
  }, isHelp ? ["--help"] : args);
}

async function forProgram(
  parsed: Parsed,
  args: readonly string[],
): Promise<Prepared> {
  const { source, space: { test } } = programSearchOf(parsed, args);
  const isAsked = parsed.values["real-time"];
  const isWasm = source
    ? !isAsked && source.compiler.wasmCommand !== undefined
    : isWebAssembly(test.bin);
  if (isAsked && isWasm) {
    throw new UsageError(
      "--real-time can't run WebAssembly: name the source or a native build with --bin",
    );
  }
  const lack = await lackOfNative();
  const isRealTime = isAsked || lack !== undefined && !isWasm;
  const { plan, space, warnings } = programSearchOf(parsed, args, isRealTime);
  for (const line of warnings) console.error(`gyre sim: ${line}`);
  if (source) {
    space.test.bin = await build(
      source,
      isRealTime ? "real-time-search" : "search",
    );
  }
  plan.forNative = lack?.step;
  if (isRealTime) {
    console.error(
      `gyre sim: running in real time${
        isAsked ? "" : `, as ${lack!.reason}`
      }. A seed repeats only the requests and faults.`,
    );
    const start: Prepared["start"] = (_, signal) =>
      Promise.resolve(inRealTime(space, signal));
    return { plan, workers: { size: MAX_RUNS, end() {} }, start };
  }
  plan.offersRealTime = source !== undefined || !isWasm;
  const stallSeconds = parsed.values["stall-seconds"];
  const workers = new Workers<Task>("search/programs/worker", stallSeconds);
  const engine = new ProgramEngine(space, playIn(workers));
  const forRaces = source && lack && plan.seeds > 1
    ? (signal: AbortSignal) => raceEngine(source, space, signal)
    : undefined;
  return { plan, workers, start: () => Promise.resolve(engine), forRaces };
}

function inRealTime(space: RunSpace, signal: AbortSignal): Engine {
  const runs = new Runs(capacityOfMachine(), realMachine, signal);
  return new RealTimeEngine(space, runs);
}

/** Returns an engine for a native build with a race detector, which WebAssembly lacks. */
async function raceEngine(
  source: Source,
  { test, fixed }: RunSpace,
  signal: AbortSignal,
): Promise<Engine | undefined> {
  const bin = await build(source, "real-time-search").catch(() => undefined);
  if (bin === undefined) return undefined; // the verdict names data races as not checked
  const brief = { ...test, bin, recoveryMs: RACE_RECOVERY_MS };
  const faults = faultsOf(test, []).filter((kind) =>
    isPosix || kind !== "pause"
  );
  return inRealTime(
    { test: brief, fixed, faults, lacksPauses: !isPosix },
    signal,
  );
}

async function forNodes(
  parsed: Parsed,
  args: readonly string[],
): Promise<Prepared> {
  const { plan, settings } = await nodeSearchOf(parsed, args);
  const stallSeconds = parsed.values["stall-seconds"];
  const workers = new Workers<NodeTask>("search/nodes/worker", stallSeconds);
  const start = async (cleanUps: (() => void)[]) => {
    const first = { ...settings.choices, seed: plan.firstSeed };
    try {
      const choices = await prepareNode(first, workers, cleanUps);
      return new NodeEngine({ ...settings, choices }, workers);
    } catch (error) {
      console.error(`gyre sim: --node: ${(error as Error).message}`);
      return 2;
    }
  };
  return { plan, workers, start };
}

async function search(
  { plan, workers, start, forRaces }: Prepared,
  args: readonly string[],
  program: string,
  print: (text: string) => void,
): Promise<number> {
  const controller = new AbortController();
  const interrupt = () => {
    controller.abort();
    workers.end();
  };
  const cleanUps = [() => workers.end(), onInterrupt(interrupt)];
  const { signal } = controller;
  const commandWith = (flags: Record<string, string | undefined>) =>
    `${program} ${argumentsWith(args, { ...NOT_REPEATED, ...flags })}`;
  try {
    const engine = await start(cleanUps, signal);
    if (typeof engine === "number") return engine;
    if (plan.playsAll && plan.seeds > 1 && !plan.json) {
      // The first seed is random, so say how to get the same ones again.
      const seed = String(plan.firstSeed);
      const seeds = plan.maxMs === Infinity && { seeds: String(plan.seeds) };
      const again = argumentsWith(args, { seed, ...seeds });
      console.log(`Seeds from ${seed}: ${program} ${again}`);
    }
    return await new Search(plan, {
      engine,
      width: workers.size,
      forRaces: forRaces && (() => forRaces(signal)),
      commandWith,
      signal,
      print,
      directory: process.cwd(),
    }).run();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { kind, message } = error as WorkerError;
    if (kind === "usage") throw new UsageError(message);
    const isKnown = error instanceof WorkerError || error instanceof StoreError;
    console.error(`gyre sim: ${isKnown ? message : errorText(error)}`);
    if (kind === "stalled" && plan.offersRealTime) {
      console.error(realTimeLine({ commandWith }));
    }
    return plan.noVerdictCode;
  } finally {
    for (const cleanUp of cleanUps) cleanUp();
  }
}
