/** Runs one experiment of `gyre leaks`, and stores it. */
import { createWorkload } from "../../testing/maelstrom/workloads.ts";
import {
  checkEnding,
  type Ending,
} from "../../tools/diagnosis/analysis/ending.ts";
import { findNodeError } from "../../tools/diagnosis/analysis/node_error.ts";
import { statementLines } from "../../tools/diagnosis/words/note.ts";
import { sourceAt } from "../../tools/languages/source.ts";
import { findLeaks } from "../../tools/leaks/find_leaks.ts";
import { saveLeaks } from "../../tools/leaks/report.ts";
import type { LeakOptions } from "../../tools/leaks/sample.ts";
import type { LeakResult, NoVerdict } from "../../tools/leaks/verdict.ts";
import { progressText, verdictLines } from "../../tools/leaks/words.ts";
import { hideVariables } from "../../tools/report/secrets/command_variables.ts";
import {
  LEAK_GRADES,
  type StoredLeaks,
} from "../../tools/report/store/results.ts";
import {
  type CheckResult,
  withStore,
} from "../../tools/report/terminal/command_result.ts";
import { onAbort } from "../../util/on_abort.ts";
import { registerSecrets } from "../../testing/util/shorten.ts";
import type { RunContext, TaskResult } from "../challenges/command.ts";
import { computer } from "../shared/computer.ts";
import { describeRepeat, withSeed } from "../suggestions/same_command.ts";
import { shellCommand } from "../suggestions/typed_command.ts";
import type { ExperimentSettings } from "./prepare.ts";

/** The contents of `results.json`, which `--json` prints, too. */
interface StoredExperiment extends StoredLeaks {
  workload: string;
  date: string;
  /** The last measurement. */
  last: object | undefined;
}

/**
 * Runs an experiment, and judges and stores it. If it runs out of time, the
 * result offers a retry, because other challenges that ran at the same time may
 * have slowed the experiment.
 *
 * @param find Runs the nodes and measures them. Tests replace it.
 */
export async function runExperiment(
  experiment: ExperimentSettings,
  context: RunContext,
  find: typeof findLeaks = findLeaks,
): Promise<TaskResult<ExperimentSettings>> {
  // A row of a table runs in another thread.
  registerSecrets(experiment.invocation.env);
  const load = createLoad(experiment.test);
  const result = await measure(experiment, load, context, find);
  const outcome = await judgeAndStore(experiment, load, result, context);
  const { verdict } = result;
  const isOutOfTime = "reason" in verdict && verdict.reason === "out-of-time";
  return isOutOfTime ? { ...outcome, retry: experiment } : outcome;
}

function judgeAndStore(
  experiment: ExperimentSettings,
  load: LeakOptions["load"],
  result: LeakResult,
  context: RunContext,
): Promise<TaskResult<ExperimentSettings>> {
  const { test, args, invocation } = experiment;
  const { workload, seed } = test;
  const { verdict, errors } = result;
  // Only in virtual time does Gyre set the date, so only then does a repeat need it.
  const date = test.pace ? test.date : undefined;
  const reportOptions = { ...test, load, isVerbose: invocation.isVerbose };
  const store = computer.createStore(workload, ".", invocation.env);
  // The next row of a table would replace the link `store/latest`.
  const shownPath = context.isRow ? store.directory : store.shown();
  const ending = judge(verdict, experiment);
  const lines = verdictLines(result, reportOptions, shownPath);
  const json = toJson(experiment, result, ending, statementLines(lines));
  // A leak that was found before the interruption is still reported.
  const isInterrupted = context.signal.aborted && verdict.verdict !== "leak";
  const mayHaveNodeError = errors !== undefined && !json.passed;
  const check: CheckResult = {
    kind: "check",
    ending: isInterrupted ? checkEnding("interrupted", test) : ending,
    stored: undefined,
    nodeError: mayHaveNodeError ? findNodeError(errors) : undefined,
    summary: json.text[0] ?? "",
    lines,
    json,
    repeat: describeRepeat(test),
    otherCommands: invocation.otherCommands,
  };
  return withStore(check, async () => {
    const repeatArgs = ["leaks", ...withSeed(args, { seed, date })];
    const path = store.directory;
    await saveLeaks(path, {
      stored: json,
      result,
      options: reportOptions,
      invocation,
      shown: shownPath,
      repeat: shellCommand(invocation.gyre, repeatArgs),
    });
    return {
      directory: shownPath,
      path,
      files: undefined,
      nextSteps: undefined,
    };
  });
}

/**
 * Creates the workload of an experiment.
 *
 * @throws {Error} The workload has no `leakLoad`. `prepareExperiment` refuses such workloads.
 */
function createLoad(test: ExperimentSettings["test"]): LeakOptions["load"] {
  const workload = createWorkload(test.workload, test);
  const { leakLoad } = workload;
  if (!leakLoad) throw new Error(`${test.workload} has no load for leaks`);
  // This only tells the compiler that `leakLoad` is there. A spread would lose the workload's getters.
  return Object.assign(workload, { leakLoad });
}

/**
 * Grades a verdict. A leak that needs a silent service fails only with
 * `--strict`, because Maelstrom's services always answer.
 *
 * Promise: With `--strict`, no memory keeps growing if a service answers late,
 * twice or never.
 * Source: docs/solutions/gyre-leaks.md#what-gyre-tries
 */
function judge(
  verdict: LeakResult["verdict"],
  { test, strict }: ExperimentSettings,
): Ending {
  if ("needsSilentService" in verdict && !strict) {
    return checkEnding("valid", test, [{ kind: "service-leak" }]);
  }
  return checkEnding(LEAK_GRADES[verdict.verdict], test);
}

function toJson(
  { test, challenge, args, invocation }: ExperimentSettings,
  { verdict, samples, byLine }: LeakResult,
  ending: Ending,
  text: string[],
): StoredExperiment {
  const last = samples.at(-1);
  return {
    kind: "leaks",
    program: invocation.program,
    ...verdict,
    ...byLine,
    passed: ending.grade === "valid",
    reservations: ending.reservations,
    workload: test.workload,
    challenge,
    seed: test.seed,
    date: test.date,
    command: hideVariables(shellCommand("gyre leaks", args)),
    text,
    // The sample's tables of live memory would be far longer than the rest.
    last: last && { ...last, live: undefined, control: undefined },
  };
}

/** Runs the node and shows its progress, until there is a verdict, a signal, or no more time. */
async function measure(
  { test, source, hasFixedNodeCount, maxMs, tableLimit }: ExperimentSettings,
  load: LeakOptions["load"],
  { signal, progress, core }: RunContext,
  find: typeof findLeaks,
): Promise<LeakResult> {
  const startMs = performance.now();
  const options: LeakOptions = {
    ...test,
    core,
    tableLimit,
    spent: () => (performance.now() - startMs) / maxMs,
    openMachine: computer.openMachine,
    onSample: (sample) => progress(progressText(sample)),
    source: source === undefined ? undefined : sourceAt(source),
    load,
  };
  const abandoned = Promise.withResolvers<NoVerdict>();
  const abandon = (reason: "out-of-time" | "interrupted") =>
    abandoned.resolve({ verdict: "unknown", reason });
  const timer = setTimeout(() => abandon("out-of-time"), maxMs);
  const stopListening = onAbort(signal, () => abandon("interrupted"));
  try {
    progress("Starting the nodes");
    return await find(options, hasFixedNodeCount, abandoned);
  } finally {
    clearTimeout(timer);
    stopListening();
  }
}
