/**
 * Forces a garbage collection when the node is idle: V8 collects only while
 * code runs.
 */
import type { EventLoop } from "./event_loop.ts";

/** The runtime functions that {@linkcode IdleCollector} needs. */
export interface MemoryRuntime {
  /** Memory usage in bytes. */
  memoryUsage(): { rss: number; heapUsed: number };
  /** Collects all garbage. */
  collectGarbage(): Promise<void> | void;
  /** The event loop. */
  eventLoop: Pick<EventLoop, "setTimer">;
  /** Monotonic time in ms. */
  now(): number;
}

/**
 * The interval of idle checks, which run from an activity until the node is
 * idle and the cooldown is over.
 */
const CHECK_INTERVAL_MS = 1000;
/**
 * The node is idle if at most this many activities occur between two checks.
 */
const MAX_IDLE_ACTIVITY_COUNT = 100;
/** A collection takes about 40 ms, so it runs only after this much growth. */
const MIN_GROWTH_BYTES = 12 * 1024 * 1024;
/**
 * With more pending RPCs than this, the memory is assumed to be still in use.
 */
const MAX_IDLE_PENDING_RPCS = 1000;
/** A heap with more live data takes too long to collect. */
const MAX_LIVE_BYTES = 128 * 1024 * 1024;
/**
 * The estimated garbage of a finished RPC and its callback. It is subtracted
 * from the heap size, because only live objects make a collection slow.
 */
const GARBAGE_BYTES_PER_RPC = 300;
/**
 * The minimum time between collections, as a multiple of the duration of the
 * previous collection.
 */
const COOLDOWN_FACTOR = 100;

/** Collects garbage when the process has grown and the node is idle. */
export class IdleCollector {
  readonly #countPendingRpcs: () => number;
  readonly #runtime: MemoryRuntime;
  /** The resident memory after the last collection, or else at construction. */
  #baselineRssBytes: number;
  #cooldownEndsAt = 0;
  #activityCount = 0;
  /** The maximum number of pending RPCs since the last collection. */
  #peakPendingRpcCount = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(
    countPendingRpcs: () => number,
    runtime: MemoryRuntime,
  ) {
    this.#countPendingRpcs = countPendingRpcs;
    this.#runtime = runtime;
    this.#baselineRssBytes = runtime.memoryUsage().rss;
  }

  /**
   * Records an activity that may leave garbage, such as a read, and starts the
   * idle checks if they are not running.
   */
  recordActivity(): void {
    this.#activityCount++;
    this.#peakPendingRpcCount = Math.max(
      this.#peakPendingRpcCount,
      this.#countPendingRpcs(),
    );
    const isCheckScheduled = this.#cancelTimer !== undefined;
    if (!isCheckScheduled) this.#scheduleCheck();
  }

  /** Cancels the scheduled check, if any. */
  stop(): void {
    this.#cancelTimer?.();
  }

  #scheduleCheck(): void {
    this.#cancelTimer = this.#runtime.eventLoop.setTimer(
      () => this.#collectIfIdle(),
      CHECK_INTERVAL_MS,
    );
  }

  async #collectIfIdle(): Promise<void> {
    const isBusy = this.#activityCount > MAX_IDLE_ACTIVITY_COUNT;
    this.#activityCount = 0;
    if (isBusy || this.#runtime.now() < this.#cooldownEndsAt) {
      this.#scheduleCheck();
      return;
    }
    this.#cancelTimer = undefined; // the next activity restarts the checks
    if (this.#isWorthCollecting()) await this.#collectGarbage();
  }

  #isWorthCollecting(): boolean {
    const { rss, heapUsed } = this.#runtime.memoryUsage();
    const hasGrown = rss >= this.#baselineRssBytes + MIN_GROWTH_BYTES;
    // The RPCs of the peak count as garbage. That is close enough, because a
    // collection also requires that few of them are still pending.
    const estimatedLiveBytes = heapUsed -
      this.#peakPendingRpcCount * GARBAGE_BYTES_PER_RPC;
    const isQuickToCollect = estimatedLiveBytes <= MAX_LIVE_BYTES;
    return hasGrown && isQuickToCollect &&
      this.#countPendingRpcs() <= MAX_IDLE_PENDING_RPCS;
  }

  async #collectGarbage(): Promise<void> {
    const { collectGarbage, memoryUsage, now } = this.#runtime;
    this.#peakPendingRpcCount = 0;
    const startedAt = now();
    await collectGarbage();
    const endedAt = now();
    this.#cooldownEndsAt = endedAt + COOLDOWN_FACTOR * (endedAt - startedAt);
    this.#baselineRssBytes = memoryUsage().rss;
  }
}
