/** Runs one test of `gyre test`, diagnoses it, and stores it. */
import { join } from "node:path";
import process from "node:process";
import {
  type Grading,
  limitsOf,
  shadeOf,
} from "../tools/diagnosis/analysis/summary.ts";
import { diagnose } from "../tools/diagnosis/diagnose.ts";
import { nextStepsOf } from "../tools/debugging/next_steps.ts";
import type { Sample } from "../testing/maelstrom/test_workload.ts";
import { staysFree } from "../tools/process/capacity.ts";
import type { Machine } from "../tools/process/machine.ts";
import { openMachine } from "../tools/process/open_machine.ts";
import type { Invocation } from "../tools/report/pages/first_screen.ts";
import { saveTest, textOf } from "../tools/report/store/save.ts";
import {
  createStore,
  isDiskFull,
  lastRun,
} from "../tools/report/store/store.ts";
import { countFrom, TimedLogs } from "../tools/report/store/timed_logs.ts";
import { NOT_RUN, withStore } from "../tools/report/terminal/command_result.ts";
import { progressText } from "../tools/report/terminal/progress.ts";
import {
  shortVerdict,
  uncheckedLines,
  verdictFrame,
} from "../tools/report/text/verdict.ts";
import type { TestOptions } from "../tools/runner/options.ts";
import type { TestResult } from "../tools/runner/result.ts";
import { TestRun } from "../tools/runner/run.ts";
import { mayBeDelay } from "../tools/search/delays.ts";
import { failureKind } from "../tools/search/judge.ts";
import { onAbort } from "../util/on_abort.ts";
import { withoutSwitch, withSeed } from "./challenges/arguments.ts";
import type { RunContext, TaskResult } from "./challenges/command.ts";
import { linesStep } from "./lines_step.ts";
import { TEST } from "./test_flags.ts";
import { randomSeed, type TestCommand } from "./test_options.ts";
import { canShrink } from "./test_to_sim.ts";
import { record, recordFolders, type Round } from "./watch/round.ts";

/** The time between updates of the progress line, in ms. */
const PROGRESS_MS = 200;
/**
 * With more messages than this, explaining and storing a run can take over a
 * second.
 */
const MANY_MESSAGES = 50_000;

/** A test whose program is built. */
export interface GradedTest {
  test: TestCommand["options"];
  /** The samples of `--samples`, which replace the workload. */
  samples: readonly Sample[] | undefined;
  grading: Grading;
  /** The arguments of `gyre sim` for the same test. */
  sim: readonly string[];
  invocation: Invocation;
  round: Round | undefined;
  /** Whether the test runs again in real time if virtual time can't run its program. */
  triesVirtualTime: boolean;
  /** If a short search has looked for races: the kinds of bugs that it could not find. */
  blindSpots?: readonly string[];
}

export async function runTest(
  graded: GradedTest,
  context: RunContext,
): Promise<TaskResult<GradedTest>> {
  const { test, grading, sim, invocation, round } = graded;
  const start = performance.now();
  const options = { ...test, seed: test.seed ?? randomSeed() };
  const hasLimits = limitsOf(grading.challenge, options) !== undefined;
  const isFree = async () => hasLimits && !options.pace && await staysFree();
  const wasFreeBefore = await isFree();
  recordFolders(round); // a row may have a thread of its own
  const machine = await openMachine({ ...options, core: context.core });
  const { directory, shown } = createStore(options.workload);
  record(round, { kind: "began", path: directory });
  const logs = new TimedLogs();
  const result = await play(options, machine, directory, logs, context);
  // A watch removes a cancelled run anyway.
  if (round && context.signal.aborted) return NOT_RUN;
  if (graded.triesVirtualTime && result.needsRealTime) {
    return await runTest(inRealTime(graded, context), context);
  }
  if (result.messages.length > MANY_MESSAGES) context.blocks?.();
  countFrom(result, logs.lines);
  const ms = performance.now() - start;
  const wasFree = wasFreeBefore && await isFree();
  const summary = diagnose(result, options, { ...grading, wasFree }, ms);
  const blindSpots = blindSpotsOf(graded);
  const frame = verdictFrame(
    summary,
    options.nodeIds,
    lastRun(summary),
    blindSpots,
  );
  const run = { result, options, logs, invocation, frame };
  const lines = textOf(run, summary);
  const { program, gyre } = invocation;
  const stored = { kind: "test" as const, program, ...summary, text: lines };
  const date = summary.date === undefined ? "" : ` --date ${summary.date}`;
  const grade = context.signal.aborted
    ? "interrupted"
    : summary.diagnosis.grade;
  const nextSteps = summary.passed || grade === "interrupted" ? undefined : {
    ...nextStepsOf(result, options, summary, logs),
    // Name the run's own directory, because running the suggested search
    // would replace store/latest.
    ...canShrink(result, options) && { sim, run: directory },
  };
  const repeat = `${gyre} test ${withSeed(grading.args, summary)}`;
  const ended = { ...run, stored, repeat, nextSteps };
  const verdict = await withStore({
    grade,
    shade: shadeOf(summary),
    summary: shortVerdict(summary),
    unchecked: uncheckedLines(summary, blindSpots)[0],
    lines,
    json: stored,
    repeat: `add --seed ${options.seed}${date}`,
    nodeError: summary.diagnosis.nodeError,
    failureKind: summary.diagnosis.cause?.kind ?? failureKind(result),
    files: result.files,
    nextSteps,
  }, async () => {
    await saveTest(directory, ended);
    return context.isRow ? directory : shown();
  });
  const name = grading.challenge?.id ?? options.workload;
  record(round, { kind: "stored", name, path: directory });
  const isDoubtful = !options.pace && grade !== "interrupted" &&
    (summary.passed
      ? result.history.some(({ unanswered }) => unanswered)
      : mayBeDelay(result, options));
  const step = await linesStep(directory, ended, {
    args: `test ${withSeed(grading.args, summary)}`,
    isWatched: round !== undefined,
    play(options, machine, watch) {
      const failFast = result.stoppedEarly ?? false;
      const repeat = new TestRun({ ...options, failFast }, machine, {
        print() {},
      });
      watch(repeat);
      return repeat.run();
    },
    grade: (repeat) => diagnose(repeat, options, grading, 0),
    jsonWith: (stored) => stored,
  }, context);
  return {
    ...verdict,
    ...step,
    ...isDoubtful && { retry: { ...graded, test: options } },
  };
}

/** Virtual time runs one thread at a time, so a test in it rarely shows a race. */
function blindSpotsOf({ test, blindSpots }: GradedTest): string[] {
  if (!test.pace) return [];
  return blindSpots
    ? ["rare races (use gyre sim)", ...blindSpots]
    : ["races, which virtual time can hide (use gyre sim)"];
}

/** Returns the same test in real time, and says why. */
export function inRealTime(
  graded: GradedTest,
  { note }: RunContext,
): GradedTest {
  note(
    `${TEST.name}: virtual time can't run this program, so it runs in real time.`,
  );
  const { test, grading } = graded;
  return {
    ...graded,
    test: { ...test, pace: undefined },
    grading: {
      ...grading,
      args: withoutSwitch(grading.args, "--virtual-time"),
    },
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
    logDirectory: join(process.cwd(), directory, "node-logs"),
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
