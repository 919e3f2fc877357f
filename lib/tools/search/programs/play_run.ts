/**
 * Plays one short run of a program, and keeps the parts that a search needs.
 */
import type { ExperimentRecord } from "../../process/lock_experiment.ts";
import type { Machine } from "../../process/machine.ts";
import { countFrom } from "../../report/store/timed_logs.ts";
import type { ScriptedRun } from "./draw_run.ts";
import { ThreadPauses } from "./thread_pauses.ts";
import { Supervisor } from "./supervisor.ts";
import { type Demands, judged } from "../judge.ts";
import type { TestResult } from "../../runner/result.ts";
import { TestRun } from "../../runner/run.ts";
import { listRequests } from "../../runner/script.ts";
import type { LogLine } from "../../diagnosis/words/log_lines.ts";

/** A run keeps at least its latest log lines, this many times the number of nodes. */
const KEPT_LINES_PER_NODE = 10_000;

/** The result of a short run, and its logs. */
export interface PlayedRun {
  result: TestResult;
  /** The last lines of the nodes' logs. */
  logs: LogLine[];
  /**
   * The requests that the first problem names, by their positions in the
   * script.
   */
  suspects: number[];
  /** The observations at locks, if the run was an experiment. */
  record?: ExperimentRecord | undefined;
}

/** Plays a run on some machine. */
export type Play = (run: ScriptedRun, demands: Demands) => Promise<PlayedRun>;

/**
 * Plays and judges a run. It writes no files.
 *
 * @param onProgress Called as long as time passes, or a node is known to
 * compute.
 * @param stallMs The real time after which a node that holds up virtual time
 * ends the run.
 */
export async function playRun(
  run: ScriptedRun,
  demands: Demands,
  machine: Machine,
  onProgress: (test: TestRun) => void = () => {},
  stallMs: number = Infinity,
): Promise<PlayedRun> {
  const { time } = machine;
  const logs: LogLine[] = [];
  const keptLines = KEPT_LINES_PER_NODE * run.nodeIds.length;
  const supervisor = new Supervisor(run, time, onProgress, stallMs);
  const pauses = ThreadPauses.open(run, machine, () => test.notePause());
  const options = {
    // A search for data races ignores missing replies, so it resends nothing.
    resends: !demands.onlyRaces,
    ...run,
    pauseToleranceMs: () => pauses?.delayMs ?? 0,
  };
  const test: TestRun = new TestRun(options, pauses?.machine ?? machine, {
    print() {},
    // The stall limit applies to the whole run rather than to one step, because
    // loops in many nodes let virtual time creep on for minutes.
    checkForStall() {
      supervisor.sync(test);
      return supervisor.isStalled;
    },
    onLog(node, text, isDump) {
      if (isDump) onProgress(test); // stacks are printed after time has stopped
      logs.push({ atMs: time.nowUs() / 1000, node, text, isDump });
      // Drop old lines in bulk, which is cheaper than one at a time.
      if (logs.length > 2 * keptLines) logs.splice(0, keptLines);
    },
  });
  supervisor.start(test);
  const played = await test.run();
  const result = excuseLeftover(
    judged(pauses?.describe(played) ?? played, demands),
    machine.findLeftoverFile?.(),
  );
  if (supervisor.overtime) withdrawPass(result, supervisor.overtime);
  countFrom(result, logs); // makes all times count from the first request
  const suspects = findSuspects(result, test, run);
  return { result, logs, suspects, record: pauses?.record };
}

/** Withdraws the failure and the hints of a run whose nodes have used an earlier run's file. */
function excuseLeftover(
  result: TestResult,
  path: string | undefined,
): TestResult {
  const blamesNodes = result.outcome === "invalid" || result.hints.length > 0;
  if (path === undefined || !blamesNodes) return result;
  return {
    ...result,
    outcome: "unknown",
    failure:
      `the nodes used ${path}, which an earlier run had left. A seed repeats the random numbers and process ids in a file's name. Keep the nodes' files in their working directory, which is new in each run, or delete the old files`,
    findings: [],
    hints: [],
    rejections: [],
    threadError: undefined,
  };
}

/**
 * Turns a pass into a run without a verdict. A run that has run out of time may
 * have been resending unanswered requests, so its pass proves nothing.
 */
function withdrawPass(result: TestResult, reason: string): void {
  if (result.outcome !== "valid") return;
  result.outcome = "unknown";
  result.failure = reason;
}

/** Returns the positions in the script of the requests that the first problem names. */
function findSuspects(
  result: TestResult,
  test: TestRun,
  { script }: ScriptedRun,
): number[] {
  const requests = listRequests(script);
  return namedOperations(result)
    .flatMap((index) => test.originOf(index) ?? [])
    .map((request) => requests.indexOf(request));
}

/**
 * Returns the indices of the operations that the first problem names. For a
 * missing value, this includes the operation that added it.
 */
function namedOperations(
  { findings, history, dataKind }: TestResult,
): number[] {
  const failed = findings.find(({ outcome }) => outcome === "fail");
  if (failed === undefined) return [];
  const { kind, operations = [], values = [] } = failed;
  if (dataKind !== "set" || kind !== "missing-values") return [...operations];
  const added = history.find(({ f, value }) =>
    f === "add" && value === values[0]
  );
  return added ? [...operations, added.index] : [...operations];
}
