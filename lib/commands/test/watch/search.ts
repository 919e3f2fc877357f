/** The short search before each test of a watch. It finds many mistakes sooner, and races that virtual time hides. */
import { isHint, noteText } from "../../../tools/diagnosis/words/note.ts";
import {
  type CommandResult,
  runOf,
  searchOf,
} from "../../../tools/report/terminal/command_result.ts";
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

/** The flags of the search. A seed selects one of four styles of run, so four seeds in a row cover them all. */
const FLAGS = { seeds: "4", "shrink-seconds": "0" };
/** No further seed starts after this time, so that a slow program gets its test, in ms. */
const MAX_MS = 10_000;

/**
 * Searches a few seeds, and prints the failure that it finds, or else one line. In real
 * time, there is no search, because it would take as long as the test. Nor is there one
 * with `--samples` or `--json`.
 */
export async function searchBriefly(
  task: Task<GradedTest>,
  workshop: Workshop,
  output: Output,
  createCommand: typeof simCommand = simCommand,
): Promise<Searched<GradedTest>> {
  const { test, samples } = task.options;
  if (samples || !test.pace || output.isJson) return { task };
  const command = createCommand(`${workshop.gyre} sim`, workshop.gyre);
  const search = await prepare(command, task.options, workshop);
  if (search === undefined) return { task };
  const outcome = await runSearch(command, search, task, output);
  const hasFinding = isFinding(endingOfProgram(outcome));
  const hasVerdict = hasFinding || outcome.ending.grade === "valid";
  if (!hasVerdict) return { task };
  const blindSpots = searchOf(outcome)?.blindSpots ?? [];
  return {
    task: { ...task, options: { ...task.options, blindSpots } },
    finding: hasFinding ? outcome : undefined,
  };
}

/** Runs the search that precedes a test, prints its verdict, and records it in the round. */
function runSearch(
  command: SimCommand,
  search: Task<SimOptions>,
  { name = "", options: { round } }: Task<GradedTest>,
  output: Output,
): Promise<CommandResult> {
  const abridge = (result: CommandResult) =>
    isFinding(endingOfProgram(result))
      ? undefined
      : shortenResult(result, output.isRow);
  const report = (result: CommandResult) => {
    const path = runOf(result)?.stored?.directory;
    record(round, { kind: "stored", name: `search of ${name}`, path });
    recordResult(round, "search", name, result);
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
function shortenResult(result: CommandResult, isRow: boolean): CommandResult {
  const { ending, summary } = result;
  if (isRow) return { kind: "plain", ending, summary, lines: [] };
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
  { sim, test: { seed, date } }: GradedTest,
  workshop: Workshop,
): Promise<Task<SimOptions> | undefined> {
  const changes = { ...FLAGS, seed: String(seed), date };
  const args = changeFlags(SIM.flags, sim, changes);
  try {
    const parsed = parseWithoutHelp(SIM, args);
    // The test has given the same warnings.
    const task = await command.prepare(singleRequest(parsed, args), {
      ...workshop,
      warn() {},
    });
    task.options.plan.maxMs = MAX_MS;
    task.options.plan.precedesTest = true;
    return task;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    workshop.warn(`the short search can't run: ${error.message}`);
    return undefined;
  }
}
