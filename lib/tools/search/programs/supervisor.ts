/** Watches a run of a search, and ends the run if it is not worth finishing. */
import type { Machine } from "../../process/machine.ts";
import { describeFlood } from "../../runner/flood.ts";
import type { TestRun } from "../../runner/run.ts";
import type { ScriptedRun } from "./draw_run.ts";
import { LIVE } from "./live_run.ts";

/**
 * Each node may send `base` messages, and `perSecond` more in each virtual
 * second, besides the messages of a full mesh. With more, the run has no
 * verdict.
 */
const MAX_MESSAGES = { base: 5000, perSecond: 2000 };
/** The virtual time between checks of the limits, in µs. */
const CHECK_US = 50_000;
/**
 * A run may take `factor` times the stall limit in real time, and at least
 * `leastMs`.
 */
const TIME_LIMIT = { factor: 10, leastMs: 300_000 };

/**
 * Reports a run's progress, and ends it if it is dropped, floods the network or
 * takes too long.
 */
export class Supervisor {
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

  /**
   * Reports progress to the search, and abandons the test if the search has
   * dropped it.
   */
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
      return test.cutShort(describeFlood(messages, seconds * 1000));
    }
    this.#watch.update({ hasRequests: requests > 0 });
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

  /** Adds the real time since the previous call. */
  update({ hasRequests }: { hasRequests: boolean }): void {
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
