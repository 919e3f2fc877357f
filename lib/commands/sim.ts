/** `gyre sim`: searches many short runs for a failure. */
import process from "node:process";
import { StoreError } from "../report/store.ts";
import { NodeEngine } from "../search/nodes/engine.ts";
import { errorText } from "../search/nodes/load.ts";
import { prepareNode } from "../search/nodes/prepare.ts";
import type { Task as NodeTask } from "../search/nodes/tasks.ts";
import { realTimeLine, Search } from "../search/search.ts";
import { WorkerError } from "../search/watched_worker.ts";
import { Workers } from "../search/workers.ts";
import { UsageError, withTrait } from "../util/command_line.ts";
import type { Self } from "./commands.ts";
import { eachChallenge } from "./each_challenge.ts";
import { onInterrupt } from "./interrupt.ts";
import { argumentsWith, type Parsed, SIM } from "./sim/flags.ts";
import { nodeSearchOf } from "./sim/node_options.ts";
import { forProgram, type Prepared } from "./sim/program_search.ts";
import { typedCommand } from "./typed.ts";

/** The exit codes of a pass, of no verdict, and of a failure. */
const CODES = [0, 3, 1];
/** The flags that the command for a single run leaves out. */
const NOT_REPEATED = Object.fromEntries(
  withTrait(SIM.flags, "not-repeated").map((name) => [name, undefined]),
);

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

async function forNodes(
  parsed: Parsed,
  args: readonly string[],
): Promise<Prepared> {
  const { plan, settings } = await nodeSearchOf(parsed, args);
  const stallSeconds = parsed.values["stall-seconds"];
  const workers = new Workers<NodeTask>("search/nodes/worker", stallSeconds);
  const start = async (_: AbortSignal, cleanUps: (() => void)[]) => {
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
    const engine = await start(signal, cleanUps);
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
      forRaces,
      commandWith,
      signal,
      print,
      directory: process.cwd(),
    }).run();
  } catch (error) {
    if (error instanceof UsageError) throw error;
    const { kind, message } = error as WorkerError;
    if (kind === "usage") throw new UsageError(message);
    const isKnown = error instanceof WorkerError ||
      error instanceof StoreError ||
      (error as Error).name === "NotCapable"; // Deno's message names the missing permission
    console.error(`gyre sim: ${isKnown ? message : errorText(error)}`);
    if (kind === "stalled" && plan.offersRealTime) {
      console.error(realTimeLine({ commandWith }));
    }
    return plan.noVerdictCode;
  } finally {
    for (const cleanUp of cleanUps) cleanUp();
  }
}
