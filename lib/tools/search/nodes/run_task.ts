/**
 * Carries out the tasks that a search gives to a simulator's worker: loading a
 * module, running a seed, locating a hang, capturing stacks, and shrinking.
 */
import { SNAPSHOTS_CHECK } from "../../../testing/checkers/snapshots/check_snapshots.ts";
import { SIMULATION_DEFAULTS } from "../../../testing/sim/options.ts";
import {
  shrink,
  type ShrinkOptions,
  Simulation,
  type SimulationOptions,
  type SimulationResult,
} from "../../../testing/sim/mod.ts";
import { countFaults } from "../../../testing/sim/shrink.ts";
import { nextEventLoopTurn } from "../../../testing/unit/macrotask.ts";
import { errorMessage } from "../../../util/describe_error.ts";
import { findBrokenRuleInTrace } from "../../diagnosis/broken_raft_rule.ts";
import { provenCause } from "../../diagnosis/case.ts";
import { requestCount, sizeText } from "../../diagnosis/words/remarks.ts";
import type { TestResult } from "../../runner/result.ts";
import type { ObservedRun } from "../../source_lines/observed_run.ts";
import { type Answer, WorkerError } from "../watched_worker.ts";
import { withElections } from "./election_run.ts";
import { FLOOD, withFloodLimit } from "./flood_limit.ts";
import { createBeatingClass, createFollowedClass } from "./followed_node.ts";
import { SimulationObserver } from "./observer.ts";
import { type Choices, plan, type Planned } from "./plan.ts";
import { createRunLink, settingsLines } from "./run_notes.ts";
import { MAX_EXPLAINED, Recording } from "./recording.ts";
import { type Listeners, runTwice } from "./run_twice.ts";
import { toSeedResult } from "./tables.ts";
import type { RunResult, ShrinkResult, Task } from "./tasks.ts";
import { findDataKind, toBriefResult, toTestResult } from "./test_result.ts";
import { TracedRetries } from "./traced_retries.ts";
import { usageText } from "./usage_text.ts";

/** Sends the progress of a task to the search. */
type ReportProgress = (answer: Answer) => void;

/** Runs a task, and returns its result. */
export async function runTask(
  task: Task,
  report: ReportProgress,
): Promise<unknown> {
  switch (task.task) {
    case "load":
      await plan(task.choices);
      // A module's unawaited promises may reject just after it has been loaded.
      return await nextEventLoopTurn();
    case "run":
      return await runSeed(task, report);
    case "follow":
      await simulate(await planWatched(task, report), task.choices, {});
      return undefined;
    case "observe":
      return await observe(task.choices, report);
    case "shrink":
      return await findSmaller(task, report);
  }
}

/**
 * Plans a seed's run, with nodes that report their progress. To locate a hang,
 * the task "follow" reports each step. The other tasks only send heartbeats.
 */
async function planWatched(
  { choices, task }: Task,
  report: ReportProgress,
  retries?: TracedRetries,
  observer?: SimulationObserver,
): Promise<Planned> {
  const usual = await plan(choices);
  const watchedClass = task === "follow"
    ? createFollowedClass((step) => report({ alive: step }))
    : createBeatingClass(() => report({ alive: undefined }));
  const { options, ...planned } = await withElections(
    usual,
    choices,
    watchedClass,
  );
  const nodeClass = observer?.watchBuffers(watchedClass) ?? watchedClass;
  const limited = runsUsersNode(choices)
    ? withFloodLimit(options, choices.floodShare, retries)
    : options;
  return { ...planned, options: { ...limited, nodeClass } };
}

/**
 * Checks options before anything runs with them.
 *
 * @throws {WorkerError} The library refuses them.
 */
function checkOptions(options: SimulationOptions): void {
  try {
    new Simulation(options);
  } catch (error) {
    const usage = usageText(error);
    if (usage) throw new WorkerError("usage", usage);
    throw new WorkerError("error", errorMessage(error));
  }
}

function simulate(
  { options }: Planned,
  { twice }: Choices,
  listeners: Listeners,
): Promise<SimulationResult> {
  if (twice) return runTwice(options, listeners);
  return new Simulation({ ...options, ...listeners }).run();
}

/** Simulates one seed, and returns the facts that the search needs. */
async function runSeed(
  task: Task & { task: "run" },
  report: ReportProgress,
  observer?: SimulationObserver,
): Promise<RunResult> {
  const { choices, inFull } = task;
  const finished = await record(task, report, observer);
  const { planned, result, recording } = finished;
  const { options } = planned;
  const passes = result.outcome === "pass";
  const isChallenge = choices.challenge !== undefined;
  // A challenge's hints need the faults and messages of the runs that pass, too.
  const needsDetails = !passes || isChallenge;
  const needsLogs = !passes || (inFull && isChallenge);
  return {
    result: needsDetails
      ? describeRun(finished)
      : describePass(finished, choices),
    logs: needsLogs ? recording.logs : [],
    seed: options.seed,
    nodes: options.nodes ?? SIMULATION_DEFAULTS.nodes,
    clientsPerNode: options.clientsPerNode,
    notes: await listNotes(finished, choices),
    restoreGap: result.findings.find(({ check, outcome }) =>
      check === SNAPSHOTS_CHECK && outcome === "pass"
    )?.text,
    hints: result.hints,
    counted: toSeedResult(planned, result),
    trace: inFull ? recording.trace : [],
  };
}

/** A simulation that has ended, with all that was recorded of it. */
interface Finished {
  planned: Planned;
  result: SimulationResult;
  recording: Recording;
  retries: TracedRetries;
}

/** Plans, simulates and judges a seed. */
async function record(
  task: Task & { task: "run" },
  report: ReportProgress,
  observer?: SimulationObserver,
): Promise<Finished> {
  const { choices, inFull, logLevel } = task;
  const recording = new Recording({ inFull, logLevel, observer });
  const retries = new TracedRetries();
  const planned = await planWatched(task, report, retries, observer);
  checkOptions(planned.options);
  const simulated = await simulate(planned, choices, {
    onLog: (entry) => recording.addLogEntry(entry),
    onTrace(line) {
      if (runsUsersNode(choices)) retries.add(line);
      recording.addEvent(line);
    },
  });
  const result = { ...simulated, outcome: judge(simulated, choices) };
  return { planned, result, recording, retries };
}

function runsUsersNode({ node }: Choices): boolean {
  return node !== undefined;
}

/** Returns the result of a run that has passed, without its messages. */
function describePass(
  { planned, result, recording }: Finished,
  choices: Choices,
): TestResult {
  const brokenRule = runsUsersNode(choices)
    ? findBrokenRuleInTrace(recording.trace, {
      history: result.history,
      dataKind: findDataKind(result, planned.options),
    })
    : undefined;
  return { ...toBriefResult(result, planned.options), brokenRule };
}

function describeRun(
  { planned, result, recording, retries }: Finished,
): TestResult {
  const explained = recording.trace.slice(0, MAX_EXPLAINED);
  return {
    ...toTestResult(result, planned.options, explained),
    mistakes: recording.mistakes.first,
    threadError: recording.threadError,
    endlessLoop: retries.endless,
  };
}

/**
 * Returns notes on the run's unusual settings. A failure of Gyre's own nodes
 * also gets a link that replays it, unless the run came from a link.
 */
async function listNotes(
  { planned: { workload, options }, result }: Finished,
  choices: Choices,
): Promise<string[]> {
  const settings = settingsLines(options);
  const needsLink = result.outcome !== "pass" && !runsUsersNode(choices) &&
    choices.replay === undefined;
  if (!needsLink) return settings;
  return [...settings, `Its link: #${await createRunLink(workload, options)}`];
}

function judge(
  { outcome, violations, elections }: SimulationResult,
  choices: Choices,
): SimulationResult["outcome"] {
  const { challenge } = choices;
  if (violations[0]?.isGyreBug) {
    return runsUsersNode(choices) ? "undecided" : "fail";
  }
  // A flood has ended the run before its checks.
  if (violations[0]?.check === FLOOD) return "undecided";
  // A challenge's run or an election run passes even if it had nothing to check.
  const mayLackEvidence = challenge !== undefined || elections !== undefined;
  return mayLackEvidence && outcome === "undecided" ? "pass" : outcome;
}

/** Simulates a seed, and captures the stacks that link it to source lines. */
async function observe(
  choices: Choices,
  report: ReportProgress,
): Promise<ObservedRun> {
  const observer = new SimulationObserver();
  const { result, nodes } = await observer.during(() =>
    runSeed({ task: "run", choices, inFull: false }, report, observer)
  );
  return observer.toObservedRun(result, nodes);
}

/** Simulates a run, and returns the kind of cause that its trace proves. */
async function findCause(
  options: SimulationOptions,
): Promise<string | undefined> {
  const trace: string[] = [];
  const result = await new Simulation({
    ...options,
    onTrace(line) {
      if (trace.length < MAX_EXPLAINED) trace.push(line);
    },
  }).run();
  return provenCause(toTestResult(result, options, trace));
}

/**
 * Shrinks a failing seed. If the failure has a proven cause, each smaller run
 * must have the same.
 */
async function findSmaller(
  task: Task & { task: "shrink" },
  report: ReportProgress,
): Promise<ShrinkResult> {
  const { options } = await planWatched(task, report);
  const { cause, maxMs } = task;
  const shrinkOptions: ShrinkOptions = {
    maxMs,
    onRun({ options: smaller, result }) {
      const { nodes = SIMULATION_DEFAULTS.nodes, onlyFaults } = smaller;
      const faultCount = onlyFaults?.length ?? countFaults(result);
      report({
        left: sizeText(nodes, requestCount(result.history), faultCount),
      });
    },
  };
  if (cause) {
    shrinkOptions.accepts = async (smaller) =>
      await findCause(smaller) === cause;
  }
  // `shrink` rejects if the seed doesn't fail again, or if the user's module
  // throws in a smaller run. Neither is a reason to lose the failure, which
  // then keeps its size.
  const small = await shrink(options, shrinkOptions).catch(() => undefined);
  if (!small) return { cut: undefined, isCutShort: false };
  const isCutShort = small.cutShort !== undefined;
  return { cut: toCut(small.options), isCutShort };
}

/** Returns the nodes, faults and requests that a shrunk run has kept. */
function toCut(options: SimulationOptions): ShrinkResult["cut"] {
  const { nodes = SIMULATION_DEFAULTS.nodes, onlyFaults, onlyOperations } =
    options;
  return {
    nodes: Array.from({ length: nodes }, (_, index) => index),
    faults: onlyFaults,
    requests: onlyOperations,
  };
}
