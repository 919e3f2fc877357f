/** Prepares and runs the search of one challenge, for `gyre sim` and for a watch. */
import { resolve } from "node:path";
import process from "node:process";
import {
  type Invocation,
  invocationOf,
} from "../../tools/report/pages/first_screen.ts";
import { errorResult } from "../../tools/report/terminal/command_result.ts";
import { NodeEngine } from "../../tools/search/nodes/engine.ts";
import { prepareNode } from "../../tools/search/nodes/prepare.ts";
import type { Task as NodeTask } from "../../tools/search/nodes/tasks.ts";
import { type FoundRun, Search } from "../../tools/search/search.ts";
import { WorkerError } from "../../tools/search/watched_worker.ts";
import { realTimeLine } from "../../tools/search/words.ts";
import { Workers } from "../../tools/search/workers.ts";
import { flagsWithTrait, UsageError } from "../../util/command_line.ts";
import { onAbort } from "../../util/on_abort.ts";
import type {
  ChallengeCommand,
  RunContext,
  TaskResult,
} from "../shared/challenges/command.ts";
import { staleBuildOf } from "../shared/program.ts";
import { argumentsWith, needsBin, SIM, type SimRequest } from "./flags.ts";
import { nodeSearchOf } from "./node_options.ts";
import { forProgram, type Prepared } from "./program_search.ts";
import { shownRunOf } from "./shown_run.ts";
import { conclude } from "../shared/conclude.ts";

/**
 * Overrides for `argumentsWith` that remove flags such as `--seeds` from the
 * command that repeats a single run.
 */
const NOT_REPEATED = Object.fromEntries(
  flagsWithTrait(SIM.flags, "not-repeated").map((name) => [name, undefined]),
);

/** Overrides that remove the flags for a single seed from the command of a search. */
const NOT_SEARCHED = Object.fromEntries([
  "seed",
  ...flagsWithTrait(SIM.flags, "needs-one-seed"),
  ...flagsWithTrait(SIM.flags, "needs-diagram"),
].map((name) => [name, undefined]));

/** The time between progress lines if stderr is not a terminal, in ms. A quick search prints none. */
const LOG_MS = 15_000;

/** A search, and the command line that asked for it. */
export interface SimOptions extends Prepared {
  args: readonly string[];
  invocation: Invocation;
}

export type SimCommand = ChallengeCommand<typeof SIM.flags, SimOptions>;

/** @param program The shell command that starts a search. */
export function simCommand(program: string, gyre?: string): SimCommand {
  return {
    line: SIM,
    gyre,
    needsBin,
    async prepare(request, workshop) {
      const { values } = request.parsed;
      const invocation = invocationOf(
        workshop.gyre,
        values.bin ?? values.node,
        values,
      );
      const prepared = request.parsed.given.includes("bin")
        ? await forProgram(request, workshop)
        : await forNodes(request);
      return {
        options: { ...prepared, args: request.args, invocation },
        test: prepared.test,
        needs: "machine",
        errorGrade: prepared.plan.noVerdictGrade,
      };
    },
    run: (options, context) => search(options, program, context),
  };
}

async function forNodes(request: SimRequest): Promise<Prepared> {
  const { plan, settings } = await nodeSearchOf(request);
  const { node, "stall-seconds": stallSeconds } = request.parsed.values;
  const staleBuild = node ? staleBuildOf(resolve(node)) : undefined;
  const test = { ...settings.test, staleBuild };
  const workers = new Workers<NodeTask>(
    "tools/search/nodes/worker",
    stallSeconds,
  );
  const start = async (_: RunContext, cleanUps: (() => void)[]) => {
    const first = { ...settings.choices, seed: plan.firstSeed };
    try {
      const choices = await prepareNode(first, workers, cleanUps);
      return new NodeEngine({ ...settings, test, choices }, workers);
    } catch (error) {
      return { refusal: (error as Error).message };
    }
  };
  return { plan, workers, start };
}

async function search(
  options: SimOptions,
  program: string,
  context: RunContext,
): Promise<TaskResult<SimOptions>> {
  const { plan, workers, start, forRaces, args, invocation } = options;
  const { signal } = context;
  const cleanUps = [() => workers.end(), onAbort(signal, () => workers.end())];
  const commandWith = (flags: FoundRun["flags"], start = program) =>
    `${start} ${argumentsWith(args, { ...NOT_REPEATED, ...flags })}`;
  try {
    const engine = await start(context, cleanUps);
    if ("refusal" in engine) {
      return errorResult("refused", "can't start", engine.refusal);
    }
    if (plan.playsAll && plan.seeds > 1 && !plan.json) {
      // The first seed is random, so say at once how to get the same ones again.
      const seed = String(plan.firstSeed);
      const seeds = plan.maxMs === Infinity && { seeds: String(plan.seeds) };
      const again = argumentsWith(args, { seed, ...seeds });
      console.log(`Seeds from ${seed}: ${program} ${again}`);
    }
    const found = await new Search(plan, {
      engine,
      width: workers.size,
      forRaces: forRaces && (() => forRaces(context)),
      adviseOnRaces: options.adviseOnRaces,
      commandWith,
      searchWith: (flags) => commandWith({ ...NOT_SEARCHED, ...flags }),
      signal,
      progress: progressOf(context),
    }).run();
    if (!("played" in found)) return found;
    const observe = engine.observerOf?.(found.played);
    // Seeds that are still being played would slow the search for lines.
    if (observe === undefined) workers.end();
    const run = shownRunOf(found, {
      challenge: plan.challenge,
      commandWith,
      directory: process.cwd(),
      invocation,
      observe,
    });
    return await conclude(run, context);
  } catch (error) {
    if (!(error instanceof WorkerError)) throw error;
    if (error.kind === "usage") throw new UsageError(error.message);
    if (error.kind === "stalled" && plan.offersRealTime) {
      error.message += `\n${realTimeLine(commandWith)}`;
    }
    throw error;
  } finally {
    for (const cleanUp of cleanUps) cleanUp();
  }
}

function progressOf({ progress, note }: RunContext): (text: string) => void {
  if (process.stderr.isTTY) return progress;
  let loggedMs = performance.now();
  return (text) => {
    if (performance.now() - loggedMs < LOG_MS) return;
    loggedMs = performance.now();
    note(text);
  };
}
