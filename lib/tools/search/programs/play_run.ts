/** Plays one short run, and keeps what a search needs of it. */
import type { ExperimentRecord } from "../../process/lock_experiment.ts";
import type { Machine } from "../../process/machine.ts";
import { countFrom } from "../../report/store/timed_logs.ts";
import type { ScriptedRun } from "./draw_run.ts";
import { ThreadPauses } from "./thread_pauses.ts";
import { LIVE } from "./live_run.ts";
import { type Demands, judged } from "../judge.ts";
import type { TestResult } from "../../runner/result.ts";
import { TestRun } from "../../runner/run.ts";
import { tooManyText } from "../../runner/flood.ts";
import type { LogLine } from "../../diagnosis/words/event_words.ts";

/** A run ends without a verdict if each node sends more messages than this, plus the second number per second. */
const MAX_MESSAGES = 5000;
const MAX_MESSAGES_PER_SECOND = 2000;
/** The interval of that check, in µs. */
const CHECK_US = 50_000;
/** A run may take this many times as long as a stall, or else this many ms of real time. */
const TIME_LIMIT = { factor: 10, leastMs: 300_000 };
/** The number of log lines that are kept for each node, at least. */
const KEPT_LINES = 10_000;

/** The result of a short run, and its logs. */
export interface PlayedRun {
  result: TestResult;
  /** The last lines of the nodes' logs. */
  logs: LogLine[];
  /** The requests that the first problem names, by their place in the script. */
  suspects: number[];
  /** The observations at locks, if the run was an experiment. */
  record?: ExperimentRecord | undefined;
}

/** Plays a run on some machine. */
export type Play = (run: ScriptedRun, demands: Demands) => Promise<PlayedRun>;

/**
 * Plays and judges a run. It writes no files.
 *
 * @param onProgress Called as long as time passes, or a node is known to compute.
 * @param stallMs The real time after which a node that holds up virtual time ends the run.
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
  const kept = KEPT_LINES * run.nodeIds.length;
  const resends = !demands.onlyRaces;
  const maxMs = Math.max(TIME_LIMIT.leastMs, TIME_LIMIT.factor * stallMs);
  let checkedMs = performance.now();
  /** The real time from the first request to the last check. */
  let spentMs = 0;
  let overtime: string | undefined;
  const report = () => {
    onProgress(test);
    if (run.live === undefined) return;
    const { nowMs, messages } = test.progress;
    Atomics.store(run.live, LIVE.nowMs, nowMs);
    Atomics.store(run.live, LIVE.messages, messages);
    if (Atomics.load(run.live, LIVE.isDropped)) test.abandon("it was dropped");
  };
  const pauses = ThreadPauses.open(run, machine);
  const options = {
    resends,
    ...run,
    pauseToleranceMs: () => pauses?.delayMs ?? 0,
  };
  const test: TestRun = new TestRun(options, pauses?.machine ?? machine, {
    print() {},
    // The whole run counts, because loops in many nodes let virtual time creep on for minutes.
    isStalled() {
      report();
      return spentMs + performance.now() - checkedMs > stallMs;
    },
    onLog(node, text, isDump) {
      if (isDump) onProgress(test); // stacks are printed after time has stopped
      const line = { atMs: time.nowUs() / 1000, node, text, isDump };
      if (logs.push(line) > 2 * kept) logs.splice(0, kept);
    },
  });
  const check = () => {
    const { messages, requests } = test.progress;
    const seconds = time.nowUs() / 1e6;
    // In a mesh, a node sends each peer each value, and a reply.
    const inMesh = 2 * run.nodeIds.length * requests;
    const perNode = inMesh + MAX_MESSAGES + MAX_MESSAGES_PER_SECOND * seconds;
    if (messages > perNode * run.nodeIds.length) {
      return test.cutShort(tooManyText(messages, seconds * 1000));
    }
    // A longer gap means that the whole process was stopped, as by Ctrl-Z.
    const gapMs = performance.now() - checkedMs;
    if (requests > 0 && gapMs < stallMs) spentMs += gapMs;
    checkedMs += gapMs;
    if (spentMs > maxMs) {
      overtime = `the run had not ended after ${
        maxMs / 1000
      } s of real time. Look for a loop that never ends. If the nodes are only slow, raise --stall-seconds`;
      return test.cutShort(overtime);
    }
    report();
    time.schedule(time.nowUs() + CHECK_US, check);
  };
  time.schedule(CHECK_US, check);
  const played = await test.run();
  const result = judged(pauses?.describe(played) ?? played, demands);
  // The time may end while unanswered requests are sent again, which proves nothing.
  if (overtime && result.outcome === "valid") {
    result.outcome = "unknown";
    result.failure = overtime;
  }
  countFrom(result, logs);
  const suspects = namedOperations(result)
    .flatMap((index) => test.originOf(index) ?? [])
    .map((request) => run.script.requests.indexOf(request));
  return { result, logs, suspects, record: pauses?.record };
}

/** Returns the operations of the first problem, and the one that added a missing value. */
function namedOperations({ findings, history }: TestResult): number[] {
  const { kind, operations = [], values = [] } =
    findings.find(({ outcome }) => outcome === "fail") ?? {};
  const added = history.find(({ f, value }) =>
    kind === "missing-values" && f === "add" && value === values[0]
  );
  return added ? [...operations, added.index] : [...operations];
}
