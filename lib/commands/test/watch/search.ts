/** The short search for each test of a watch. It finds many mistakes sooner, and races that virtual time hides. */
import { findWorkload } from "../../../testing/maelstrom/workloads.ts";
import { plainEnding } from "../../../tools/diagnosis/analysis/ending.ts";
import { isHint, noteText } from "../../../tools/diagnosis/words/note.ts";
import {
  type CommandResult,
  runOf,
  searchOf,
} from "../../../tools/report/terminal/command_result.ts";
import type { SearchedChallenge } from "../../../tools/search/beyond_challenge.ts";
import type { FlagChanges } from "../../../tools/search/engine.ts";
import { CROWDED } from "../../../tools/search/programs/draw_run.ts";
import { parseWithoutHelp, UsageError } from "../../../util/command_line.ts";
import { singleRequest } from "../../challenges/arguments.ts";
import type {
  Output,
  Searched,
  Task,
  Workshop,
} from "../../challenges/command.ts";
import { runWithVerdict } from "../../challenges/print_verdict.ts";
import {
  endingOfProgram,
  isFinding,
  record,
  recordResult,
} from "../../shared/round/round.ts";
import { changeFlags } from "../../suggestions/same_command.ts";
import {
  type SimCommand,
  simCommand,
  type SimOptions,
} from "../../sim/command.ts";
import { SIM } from "../../sim/flags.ts";
import type { GradedTest } from "../run.ts";
import { RunningSearch, type RunSearch, type Side } from "./side_search.ts";

/** The size of a short search. */
interface Budget {
  seeds: number;
  /** No further seed starts after this time, so that a slow program gets its test. */
  maxMs: number;
}

/** Seeds take turns among a few styles of run, and four seeds in a row cover them all. */
const VIRTUAL_TIME: Budget = { seeds: 4, maxMs: 10_000 };
/** Runs in real time overlap, so further seeds cost little more than their starts. */
const REAL_TIME: Budget = { seeds: 12, maxMs: 4000 };
/**
 * The longest load of a run in real time, in ms. Most workloads then wait 10 s for the
 * nodes to recover, and a failure should show within 15 s. The test has the long faults.
 */
const MAX_LOAD_MS = 1500;

/**
 * Searches a few seeds, and prints the failure that it finds, or else one line. There is
 * no search with `--samples`, `--real-time` or `--json`. A search in real time goes on
 * beside the test, unless that test measures times, which the search would lengthen.
 */
export async function searchBriefly(
  task: Task<GradedTest>,
  workshop: Workshop,
  { mayOverlap, ...output }: Output & { mayOverlap?: boolean },
  createCommand: typeof simCommand = simCommand,
): Promise<Searched<GradedTest>> {
  const { test, samples, skipsSearch } = task.options;
  if (samples || skipsSearch || output.isJson) return { task };
  const command = createCommand(`${workshop.gyre} sim`, workshop.gyre);
  const search = await prepare(command, task.options, workshop);
  if (search === undefined) return { task };
  const run: RunSearch = (side) =>
    runSearch(
      side ? inBackground(command, side) : command,
      search,
      task,
      output,
      side,
    );
  const measuresTimes = task.needs === "machine" || checksDeadlines(test);
  if (mayOverlap && !test.pace && !measuresTimes) {
    return { task, sideSearch: new RunningSearch(run) };
  }

  const outcome = await run();
  const hasFinding = isFinding(endingOfProgram(outcome));
  const hasVerdict = hasFinding || outcome.ending.grade === "valid";
  if (!hasVerdict) return { task };
  const blindSpots = searchOf(outcome)?.blindSpots ?? [];
  return {
    task: { ...task, options: { ...task.options, blindSpots } },
    finding: hasFinding ? outcome : undefined,
  };
}

/** Whether a workload demands that the nodes act on time. Such a workload refuses faults. */
function checksDeadlines({ workload }: GradedTest["test"]): boolean {
  return findWorkload(workload)?.refused?.includes("nemesis") ?? false;
}

/** Returns a command that can be stopped, and leaves the progress line to the test. */
function inBackground(command: SimCommand, { stop }: Side): SimCommand {
  return {
    ...command,
    run: (options, context) =>
      command.run(options, {
        ...context,
        signal: AbortSignal.any([context.signal, stop]),
        progress() {},
      }),
  };
}

/** Runs the search for a test, prints its verdict, and records it in the round. */
function runSearch(
  command: SimCommand,
  search: Task<SimOptions>,
  { name = "", options: { round } }: Task<GradedTest>,
  output: Output,
  side: Side | undefined,
): Promise<CommandResult> {
  const isStopped = ({ ending }: CommandResult) =>
    ending.grade === "interrupted" && side?.stop.aborted === true;
  const abridge = (result: CommandResult) => {
    if (!isFinding(endingOfProgram(result))) {
      return shortenResult(result, output.isRow || isStopped(result));
    }
    side?.onFinding();
    return undefined;
  };
  const report = (result: CommandResult) => {
    const path = runOf(result)?.stored?.directory;
    record(round, { kind: "stored", name: `search of ${name}`, path });
    recordResult(round, "search", name, result);
    if (!isStopped(result)) return;
    const ending = plainEnding("interrupted");
    record(round, { kind: "result", step: "search", name, ending });
  };
  const searchOutput = {
    ...output,
    // Like a row, the search names its own folder, because the test replaces store/latest.
    isRow: true,
    label: `Short search of ${name}`,
  };
  return runWithVerdict(command, search, searchOutput, abridge, report);
}

/**
 * Shortens the result of a search that has found no failure. If the search had another
 * problem, the test will probably have it too, and explain it. The test may lack the
 * search's hints, though, so the first hint stays.
 */
function shortenResult(
  result: CommandResult,
  isSilent: boolean,
): CommandResult {
  const { ending, summary } = result;
  if (isSilent) return { kind: "plain", ending, summary, lines: [] };
  if (result.kind === "error") {
    return { ...result, lines: [summary], verdict: undefined };
  }
  const [hint] = result.lines.filter(isHint);
  const lines = hint ? [summary, noteText(hint)] : [summary];
  return { kind: "plain", ending, summary, lines };
}

/** Prepares `gyre sim` for the test's program and seed. Returns `undefined`, after a warning, if it refuses the flags. */
async function prepare(
  command: SimCommand,
  { sim, test, grading }: GradedTest,
  workshop: Workshop,
): Promise<Task<SimOptions> | undefined> {
  const { seeds, maxMs } = test.pace ? VIRTUAL_TIME : REAL_TIME;
  const args = changeFlags(SIM.flags, sim, {
    seeds: String(seeds),
    "shrink-seconds": "0",
    ...test.pace
      ? { seed: String(test.seed), date: test.date }
      : flagsForRealTime(test),
  });
  try {
    const parsed = parseWithoutHelp(SIM, args);
    // The test has given the same warnings.
    const task = await command.prepare(singleRequest(parsed, args), {
      ...workshop,
      warn() {},
    });
    const { plan } = task.options;
    plan.maxMs = maxMs;
    plan.precedesTest = true;
    if (!test.pace) {
      plan.skipsExperiments = true;
      plan.challenge &&= withOwnChanges(plan.challenge, grading.challenge);
    }
    return task;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    workshop.warn(`the short search can't run: ${error.message}`);
    return undefined;
  }
}

/** Returns the flags that make a search in real time find a failure early. */
function flagsForRealTime(test: GradedTest["test"]): FlagChanges {
  // A busy machine starts only the first seeds, so begin with the most telling style.
  const { firstSeed, step } = CROWDED;
  const { seed = 0 } = test;
  const crowdedSeed = seed - seed % step + firstSeed;
  // A workload with deadlines recovers quickly, and needs its whole load to reach them.
  const isTooLong = test.timeLimitMs > MAX_LOAD_MS && !checksDeadlines(test);
  // An election run would take a minute. The flag keeps the faults of the test.
  const hasElections = !test.workloadFile &&
    findWorkload(test.workload)?.keyOperations !== undefined;
  return {
    ...hasElections ? { faults: "none" } : {},
    seed: String(crowdedSeed),
    ...isTooLong ? { "time-limit": String(MAX_LOAD_MS / 1000) } : {},
  };
}

/** Leaves Gyre's own time limit out of the options with which the user has changed a challenge. */
function withOwnChanges(
  searched: SearchedChallenge,
  tested: GradedTest["grading"]["challenge"],
): SearchedChallenge {
  const weakened = searched.weakened?.filter((name) =>
    tested?.weakened?.includes(name)
  );
  return {
    ...searched,
    changed: tested?.changed ?? [],
    weakened: weakened?.length ? weakened : undefined,
  };
}
