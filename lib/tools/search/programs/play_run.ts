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

/** A run ends without a verdict if its nodes send more than these messages each, besides those of a full mesh. */
const MAX_MESSAGES = { base: 5000, perSecond: 2000 };
/** The interval of that check, in µs. */
const CHECK_US = 50_000;
/** A run may take `factor` times as much real time as a stall, and at least `leastMs`. */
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
  const supervisor = new Supervisor(run, time, onProgress, stallMs);
  const pauses = ThreadPauses.open(run, machine);
  const options = {
    resends,
    ...run,
    pauseToleranceMs: () => pauses?.delayMs ?? 0,
  };
  const test: TestRun = new TestRun(options, pauses?.machine ?? machine, {
    print() {},
    // The whole run counts, because loops in many nodes let virtual time creep on for minutes.
    checkForStall() {
      supervisor.sync(test);
      return supervisor.isStalled;
    },
    onLog(node, text, isDump) {
      if (isDump) onProgress(test); // stacks are printed after time has stopped
      const line = { atMs: time.nowUs() / 1000, node, text, isDump };
      if (logs.push(line) > 2 * kept) logs.splice(0, kept);
    },
  });
  supervisor.start(test);
  const played = await test.run();
  const result = judged(pauses?.describe(played) ?? played, demands);
  const { overtime } = supervisor;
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

/** Reports a run's progress, and ends it if it is dropped, floods the network or takes too long. */
class Supervisor {
  /** The reason for ending the run, if it has taken too much real time. */
  overtime: string | undefined;
  readonly #run: ScriptedRun;
  readonly #time: Machine["time"];
  readonly #onProgress: (test: TestRun) => void;
  readonly #watch: RealTimeWatch;

  constructor(
    run: ScriptedRun,
    time: Machine["time"],
    onProgress: (test: TestRun) => void,
    stallMs: number,
  ) {
    this.#run = run;
    this.#time = time;
    this.#onProgress = onProgress;
    this.#watch = new RealTimeWatch(stallMs);
  }

  get isStalled(): boolean {
    return this.#watch.isStalled;
  }

  /** Starts the regular checks. */
  start(test: TestRun): void {
    this.#time.schedule(CHECK_US, () => this.#check(test));
  }

  /** Reports progress to the search, and abandons the test if the search has dropped it. */
  sync(test: TestRun): void {
    this.#onProgress(test);
    const { live } = this.#run;
    if (live === undefined) return;
    const { nowMs, messages } = test.progress;
    Atomics.store(live, LIVE.nowMs, nowMs);
    Atomics.store(live, LIVE.messages, messages);
    if (Atomics.load(live, LIVE.isDropped)) test.abandon("it was dropped");
  }

  #check(test: TestRun): void {
    const { messages, requests } = test.progress;
    const seconds = this.#time.nowUs() / 1e6;
    if (messages > maxMessages(this.#run.nodeIds.length, requests, seconds)) {
      return test.cutShort(tooManyText(messages, seconds * 1000));
    }
    this.#watch.check({ hasRequests: requests > 0 });
    if (this.#watch.isOverdue) {
      const limit = `${this.#watch.maxMs / 1000} s of real time`;
      this.overtime =
        `the run had not ended after ${limit}. Look for a loop that never ends. If the nodes are only slow, raise --stall-seconds`;
      return test.cutShort(this.overtime);
    }
    this.sync(test);
    this.#time.schedule(this.#time.nowUs() + CHECK_US, () => this.#check(test));
  }
}

/** Measures the real time that a run takes from its first request on. */
class RealTimeWatch {
  readonly maxMs: number;
  readonly #stallMs: number;
  #checkedAtMs = performance.now();
  /** The time up to the last check. */
  #spentMs = 0;

  constructor(stallMs: number) {
    this.#stallMs = stallMs;
    this.maxMs = Math.max(TIME_LIMIT.leastMs, TIME_LIMIT.factor * stallMs);
  }

  get isStalled(): boolean {
    return this.#spentMs + performance.now() - this.#checkedAtMs >
      this.#stallMs;
  }

  get isOverdue(): boolean {
    return this.#spentMs > this.maxMs;
  }

  check({ hasRequests }: { hasRequests: boolean }): void {
    const gapMs = performance.now() - this.#checkedAtMs;
    // A longer gap means that the whole process was stopped, as by Ctrl-Z.
    if (hasRequests && gapMs < this.#stallMs) this.#spentMs += gapMs;
    this.#checkedAtMs += gapMs;
  }
}

function maxMessages(nodes: number, requests: number, seconds: number): number {
  // In a mesh, a node sends each peer each value, and a reply.
  const inMesh = 2 * nodes * requests;
  return (inMesh + MAX_MESSAGES.base + MAX_MESSAGES.perSecond * seconds) *
    nodes;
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
