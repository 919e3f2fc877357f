/** Prepares and runs the search of one challenge, for `gyre sim` and for a watch. */
import process from "node:process";
import {
  type Invocation,
  startInvocation,
} from "../../tools/report/invocation.ts";
import { firstOfMonth } from "../../tools/process/node_clock.ts";
import { errorResult } from "../../tools/report/terminal/command_result.ts";
import type { Engine, FlagChanges } from "../../tools/search/engine.ts";
import { type FoundRun, Search } from "../../tools/search/search.ts";
import { WorkerError } from "../../tools/search/watched_worker.ts";
import { realTimeLine } from "../../tools/search/words.ts";
import { flagsWithTrait, UsageError } from "../../util/command_line.ts";
import { onAbort } from "../../util/on_abort.ts";
import type {
  ChallengeCommand,
  RunContext,
  TaskResult,
} from "../challenges/command.ts";
import { conclude } from "../shared/conclude.ts";
import { commandsAfterSearch } from "../suggestions/other_commands.ts";
import { changeFlags } from "../suggestions/same_command.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import { keepLastNode, needsBin } from "./arguments.ts";
import { SIM } from "./flags.ts";
import { EarlyFailure } from "./early_failure.ts";
import { prepareNodeSearch } from "./node_search.ts";
import { describeOwnNodes } from "./own_nodes.ts";
import { type Prepared, prepareProgramSearch } from "./program_search.ts";
import { toShownRun } from "./shown_run.ts";

/**
 * Overrides that remove flags such as `--seeds` from the command that
 * repeats a single run.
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

/** Returns the user's command with other values for some flags. */
type CommandWith = (flags: FlagChanges) => string;

export type SimCommand = ChallengeCommand<typeof SIM.flags, SimOptions>;

/**
 * Creates the command that searches the seeds of a challenge for a failure.
 *
 * @param simWords The shell command that starts a search, such as `gyre sim`.
 */
export function simCommand(simWords: string, gyre?: string): SimCommand {
  return {
    line: SIM,
    gyre,
    typed: simWords,
    needsBin,
    findsExercise: true,
    async prepare(request, workshop) {
      const { values } = request.parsed;
      const invocation = startInvocation(
        workshop.gyre,
        values.bin ?? values.node,
        values,
      );
      const prepared = request.parsed.given.includes("bin")
        ? await prepareProgramSearch(request, workshop)
        : await prepareNodeSearch(request);
      const { test } = prepared;
      const otherCommands = test && commandsAfterSearch(request, test);
      return {
        options: {
          ...prepared,
          args: keepLastNode(request.args),
          invocation: { ...invocation, otherCommands },
        },
        test,
        needs: "machine",
        notice: describeOwnNodes(request.parsed),
        errorGrade: "unknown",
      };
    },
    run: (options, context) => search(options, simWords, context),
  };
}

/** Runs a search, and diagnoses and stores the run that it finds. */
async function search(
  options: SimOptions,
  simWords: string,
  context: RunContext,
): Promise<TaskResult<SimOptions>> {
  const { plan, workers, start, forRaces, args } = options;
  const { signal } = context;
  const stopListening = onAbort(signal, () => workers.end());
  const cleanUps = [() => workers.end(), stopListening];
  const commandWith: CommandWith = (flags) =>
    shellCommand(simWords, argumentsWith(args, flags));
  try {
    const engine = await start(context, cleanUps);
    if ("refusal" in engine) {
      return errorResult("refused", "can't start", engine.refusal);
    }
    if (plan.playsAll && plan.seeds > 1 && !plan.json) {
      console.log(describeSeeds(options, simWords));
    }
    const early = new EarlyFailure(context.note);
    const found = await new Search(plan, {
      engine,
      width: workers.size,
      forRaces: forRaces ? () => forRaces(context) : undefined,
      adviseOnRaces: options.adviseOnRaces,
      commandWith,
      searchWith: (flags) => commandWith({ ...NOT_SEARCHED, ...flags }),
      signal,
      progress: plan.precedesTest ? context.progress : createProgress(context),
      announce: (lines) => early.announce(lines),
    }).run().finally(() => early.cancel());
    // Without a run to show, as after a pass, the search has returned the whole result.
    if (!("played" in found)) {
      return { ...found, otherCommands: options.invocation.otherCommands };
    }
    return await concludeFound(found, engine, options, simWords, context);
  } catch (error) {
    if (!(error instanceof WorkerError)) throw error;
    throw explainWorkerError(error, plan, commandWith);
  } finally {
    for (const cleanUp of cleanUps) cleanUp();
  }
}

/** Returns the user's arguments with other values for some flags, and without those that are not repeated. */
function argumentsWith(args: readonly string[], flags: FlagChanges): string[] {
  return changeFlags(SIM.flags, args, { ...NOT_REPEATED, ...flags });
}

/** Removes the flags that the user doesn't need to repeat a found run soon. */
function withoutNeedless(
  flags: FlagChanges,
  { precedesTest }: SimOptions["plan"],
): FlagChanges {
  const needed = { ...flags };
  if (flags["date"] === firstOfMonth()) needed["date"] = undefined;
  // A cut run isn't shrunk again. In a watch, Gyre has added the flag itself.
  if (flags["only-ops"] || precedesTest) needed["shrink-seconds"] = undefined;
  return needed;
}

/** Diagnoses and stores the run that a search has found. */
function concludeFound(
  found: FoundRun,
  engine: Engine,
  { plan, workers, args, invocation }: SimOptions,
  simWords: string,
  context: RunContext,
): Promise<TaskResult<SimOptions>> {
  const observe = engine.observerOf?.(found.played);
  // Only an observer still needs the workers. Otherwise, the seeds that they are
  // playing would just slow the search for source lines.
  if (observe === undefined) workers.end();
  const run = toShownRun(found, {
    challenge: plan.challenge,
    simWords,
    args: argumentsWith(args, found.flags),
    shortArgs: argumentsWith(args, withoutNeedless(found.flags, plan)),
    directory: process.cwd(),
    invocation,
    observe,
  });
  return conclude({ ...run, isWatched: plan.precedesTest ?? false }, context);
}

/** Returns the error to show for a failed worker. After a stall, it adds advice to the message. */
function explainWorkerError(
  error: WorkerError,
  { offersRealTime }: SimOptions["plan"],
  commandWith: CommandWith,
): Error {
  if (error.kind === "usage") return new UsageError(error.message);
  if (error.kind === "stalled" && offersRealTime) {
    error.message += `\n${realTimeLine(commandWith)}`;
  }
  return error;
}

/** Returns the command that plays the same seeds again. It is printed at once, because the first seed is random. */
function describeSeeds({ plan, args }: SimOptions, simWords: string): string {
  const flags: Record<string, string> = { seed: String(plan.firstSeed) };
  if (plan.maxMs === Infinity) flags["seeds"] = String(plan.seeds);
  const command = shellCommand(simWords, changeFlags(SIM.flags, args, flags));
  return `Seeds from ${plan.firstSeed}: ${command}`;
}

/** Returns the function that shows progress. Without a terminal, it prints a line every `LOG_MS`. */
function createProgress(
  { progress, note }: RunContext,
): (text: string) => void {
  if (process.stderr.isTTY) return progress;
  let loggedMs = performance.now();
  return (text) => {
    if (performance.now() - loggedMs < LOG_MS) return;
    loggedMs = performance.now();
    note(text);
  };
}
