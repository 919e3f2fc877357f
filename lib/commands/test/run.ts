/** Runs one test of `gyre test`. */
import { resolve } from "node:path";
import type { Grade } from "../../tools/diagnosis/analysis/ending.ts";
import {
  findApplicableLimits,
  type Grading,
} from "../../tools/diagnosis/analysis/summarize.ts";
import { WorkloadError } from "../../tools/modules/workload_error.ts";
import type { Machine } from "../../tools/process/machine.ts";
import type { Invocation } from "../../tools/report/invocation.ts";
import { hideVariables } from "../../tools/report/secrets/command_variables.ts";
import { findComparableRun } from "../../tools/report/store/results.ts";
import {
  isDiskFull,
  removeStored,
  type Store,
} from "../../tools/report/store/store.ts";
import { countFrom, TimedLogs } from "../../tools/report/store/timed_logs.ts";
import { NOT_RUN } from "../../tools/report/terminal/command_result.ts";
import { progressText } from "../../tools/report/terminal/progress.ts";
import type { TestOptions } from "../../tools/runner/options.ts";
import type { TestResult } from "../../tools/runner/result.ts";
import { TestRun } from "../../tools/runner/run.ts";
import { findSplittingSeed } from "../../tools/runner/splitting_seed.ts";
import { hasBlindSpot, joinCoverage } from "../../tools/search/blind_spots.ts";
import { mayBeDelay } from "../../tools/search/delays.ts";
import { onAbort } from "../../util/on_abort.ts";
import type { RunContext, TaskResult } from "../challenges/command.ts";
import { withoutSwitch } from "../challenges/raw_arguments.ts";
import { computer } from "../shared/computer.ts";
import { conclude, type ShownRun } from "../shared/conclude.ts";
import { record, recordFolders, type Round } from "../shared/round/round.ts";
import { describeRepeat, withSeed } from "../suggestions/same_command.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import { TEST } from "../test_options/flags.ts";
import { randomSeed, type TestCommand } from "../test_options/options.ts";
import { canShrink } from "./can_shrink.ts";
import type { SampleSet } from "./samples/sample.ts";
import { awaitSideSearch } from "./watch/side_search.ts";

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 200;
/**
 * With more messages than this, explaining and storing a run can take over a
 * second.
 */
const MANY_MESSAGES = 50_000;

/** A test whose program is built, with the rules by which it is graded. */
export interface GradedTest {
  test: TestCommand["options"];
  /** The samples of `--samples`, which replace the workload. */
  samples: SampleSet | undefined;
  /** The arguments of `gyre test`. */
  args: readonly string[];
  grading: Omit<Grading, "command">;
  /** The arguments of `gyre sim` for the same test. */
  sim: readonly string[];
  invocation: Invocation;
  round: Round | undefined;
  /** Whether the test runs again in real time if virtual time can't run its program. */
  triesVirtualTime: boolean;
  /** Whether the user has turned the short search of a watch off. */
  skipsSearch?: boolean;
  /** If a short search has looked for races: the kinds of bugs that it could not find. */
  blindSpots?: readonly string[];
}

/** Runs a test, and diagnoses and stores it. */
export async function runTest(
  graded: GradedTest,
  context: RunContext,
): Promise<TaskResult<GradedTest>> {
  const { test, round, invocation } = graded;
  const start = performance.now();
  const options = {
    ...test,
    seed: test.seed ?? findSplittingSeed(test, randomSeed()),
  };
  // If the machine is busy before or after a run, that may explain a missed limit.
  const measuresLoad = hasLimits(graded) && !options.pace;
  const wasFreeBefore = measuresLoad && await computer.staysFree();
  recordFolders(round); // a table's row may run in a thread that hasn't done this yet
  const machine = await computer.openMachine({
    ...options,
    core: context.core,
  });
  const store = computer.createStore(options.workload, ".", invocation.env);
  record(round, { kind: "began", path: store.directory });
  const logs = new TimedLogs();
  const result = await play(options, machine, store.directory, logs, context)
    .catch((error) => {
      if (!(error instanceof WorkloadError)) throw error;
      removeStored(store.directory); // without results, the run would look unfinished
      throw Object.assign(error, { seed: options.seed });
    });
  // A watch removes a cancelled run anyway.
  if (round && context.signal.aborted) return NOT_RUN;
  if (graded.triesVirtualTime && result.needsRealTime) {
    removeStored(store.directory);
    return await runTest(fallBackToRealTime(graded, context), context);
  }
  const durationMs = performance.now() - start;
  if (context.sideSearch) {
    const mayBeDisturbed = await awaitSideSearch(
      context.sideSearch,
      { result, options, strict: graded.grading.strict },
      context,
    );
    if (context.signal.aborted) return NOT_RUN;
    if (mayBeDisturbed) {
      removeStored(store.directory);
      const alone = { ...context, sideSearch: undefined };
      return await runTest({ ...graded, test: options }, alone);
    }
  }
  if (result.messages.length > MANY_MESSAGES) context.blocks?.();
  countFrom(result, logs.lines); // makes all times count from the first request
  const wasFree = wasFreeBefore && await computer.staysFree();
  const played = { options, result, logs, store, durationMs, wasFree };
  return await concludeTest(graded, played, context);
}

/** A test that has run, but has no verdict yet. */
interface PlayedTest {
  /** The test's options, with the seed of this run. */
  options: GradedTest["test"] & { seed: number };
  result: TestResult;
  logs: TimedLogs;
  store: Store;
  durationMs: number;
  /** Whether the machine's load was measured, and was low both before and after the run. */
  wasFree: boolean;
}

/** Diagnoses and stores a run. If a busy machine may explain the verdict, the result offers a retry with the same seed. */
async function concludeTest(
  graded: GradedTest,
  played: PlayedTest,
  context: RunContext,
): Promise<TaskResult<GradedTest>> {
  const { options, result, store } = played;
  const verdict = await conclude(
    createShownRun(graded, played),
    withStoreRecorded(context, graded, store.directory),
  );
  if (!mayDependOnLoad(verdict.ending.grade, result, options)) return verdict;
  return { ...verdict, retry: { ...graded, test: options } };
}

function createShownRun(
  graded: GradedTest,
  { options, result, logs, store, durationMs, wasFree }: PlayedTest,
): ShownRun {
  const { grading, invocation } = graded;
  const subject = { workload: options.workload, challenge: grading.challenge };
  return {
    ...waysToRepeat(graded, options, result),
    result,
    options,
    grading: { ...grading, command: commandLineOf(graded), wasFree },
    durationMs,
    logs,
    invocation,
    last: result.outcome === "valid"
      ? findComparableRun(subject, hasLimits(graded))
      : undefined,
    blindSpots: listBlindSpots(graded, result),
    openStore: () => store,
  };
}

/** Whether a challenge's limits, for example on latency, apply to a test. */
function hasLimits({ grading, test }: GradedTest): boolean {
  return findApplicableLimits(grading.challenge, test) !== undefined;
}

function commandLineOf({ args }: GradedTest): string {
  return hideVariables(shellCommand(TEST.name, args));
}

/** Returns a context that also tells a watch when the run is stored at `path`. */
function withStoreRecorded(
  context: RunContext,
  { test, grading, round }: GradedTest,
  path: string,
): RunContext {
  const name = grading.challenge?.id ?? test.workload;
  return {
    ...context,
    stored(result) {
      record(round, { kind: "stored", name, path });
      context.stored?.(result);
    },
  };
}

/** Whether a busy machine could be the reason for a failure, or for the unanswered requests of a pass. */
function mayDependOnLoad(
  grade: Grade,
  result: TestResult,
  options: TestOptions,
): boolean {
  if (options.pace || grade === "interrupted") return false;
  if (grade !== "valid") return mayBeDelay(result, options);
  return result.history.some(({ unanswered }) => unanswered);
}

/** Returns the ways in which the user or Gyre can run a test again. */
function waysToRepeat(
  { args, sim, invocation, round }: GradedTest,
  options: TestOptions,
  result: TestResult,
): Pick<
  ShownRun,
  "args" | "repeat" | "shortRepeat" | "sim" | "isWatched" | "play"
> {
  const { seed } = options;
  const date = options.pace ? options.date : undefined;
  const again = ["test", ...withSeed(args, { seed, date })];
  return {
    args: again,
    repeat: shellCommand(invocation.gyre, again),
    shortRepeat: describeRepeat(options),
    sim: canShrink(result, options) ? sim : undefined,
    isWatched: round !== undefined,
    play(repeatOptions, machine, onStart) {
      const failFast = result.stoppedEarly ?? false;
      const test = new TestRun({ ...repeatOptions, failFast }, machine, {
        print() {},
      });
      onStart(test);
      return test.run();
    },
  };
}

/** Lists the bugs that a pass doesn't rule out. Virtual time runs one thread at a time, so it rarely shows a race. */
function listBlindSpots(
  { test, blindSpots }: GradedTest,
  { coverage = [] }: TestResult,
): string[] {
  if (!test.pace) return [];
  if (blindSpots) return ["other seeds", ...blindSpots];
  const races = "races, which virtual time can hide";
  // A search is suggested next, so say if it can't find all races either.
  return hasBlindSpot(joinCoverage(coverage), "thread-races")
    ? [
      `${races} (in this language, a search finds only those around RPCs and sleeps)`,
    ]
    : [races];
}

/** Tells the user that virtual time has failed, and returns the same test in real time. */
export function fallBackToRealTime(
  graded: GradedTest,
  { note }: RunContext,
): GradedTest {
  note(
    `${TEST.name}: virtual time can't run this program, so it runs in real time.`,
  );
  return {
    ...graded,
    test: { ...graded.test, pace: undefined },
    args: withoutSwitch(graded.args, "--virtual-time"),
    triesVirtualTime: false,
  };
}

/** Runs a test and shows its progress, until it ends or the user interrupts. */
async function play(
  options: TestOptions,
  machine: Machine,
  directory: string,
  logs: TimedLogs,
  { note, progress, started, signal }: RunContext,
): Promise<TestResult> {
  const test = new TestRun(options, machine, {
    logDirectory: resolve(directory, "node-logs"),
    print: note,
    onLogError(node, error) {
      const reason = isDiskFull(error) ? "the disk is full" : error.message;
      note(
        `${TEST.name}: the rest of the log of ${node} is not stored: ${reason}`,
      );
    },
    onLog(node, text, isDump) {
      logs.add({ atMs: machine.time.nowUs() / 1000, node, text, isDump });
      if (options.logStderr) note(`${node}: ${text}`);
    },
  });
  const timer = setInterval(() => {
    if (test.progress.nowMs > 0) started();
    progress(progressText(test.progress, options.timeLimitMs));
  }, PROGRESS_MS);
  const stopListening = onAbort(signal, () => test.cutShort("interrupted"));
  try {
    const result = await test.run();
    // After Ctrl-C, keep only the first messages, so that the run is stored
    // quickly.
    return signal.aborted
      ? { ...result, messages: result.messages.slice(0, MANY_MESSAGES) }
      : result;
  } finally {
    clearInterval(timer);
    stopListening();
  }
}
