/** Forces a garbage collection when the node is idle: V8 collects only while code runs. */
import type { EventLoop } from "./event_loop.ts";

/** The runtime functions that {@linkcode IdleCollector} needs. */
export interface MemoryRuntime {
  /** Memory usage in bytes. */
  memoryUsage(): { rss: number; heapUsed: number };
  /** Collects all garbage. */
  collect(): Promise<void> | void;
  /** The event loop. */
  eventLoop: Pick<EventLoop, "setTimer">;
  /** Monotonic time in ms. */
  now(): number;
}

/** Interval of checks in ms. They begin after a read or a reap, and end when the node is idle. */
const CHECK_INTERVAL_MS = 1000;
/** The node is idle if there were at most so many events since the previous check. */
const MAX_IDLE_EVENTS = 100;
/** Minimum growth in bytes for a collection, which takes about 40 ms. */
const MIN_GROWTH_BYTES = 12 * 1024 * 1024;
/** With more pending RPCs than this, the memory is in use. */
const MAX_IDLE_PENDING = 1000;
/** A larger heap takes too long to collect. */
const MAX_HEAP_BYTES = 128 * 1024 * 1024;
/** The garbage that an RPC and its callback leave. It doesn't count as heap: collecting it takes no time. */
const GARBAGE_BYTES_PER_RPC = 300;
/** Minimum time between collections, as a multiple of the time that the previous one took. */
const PAUSE_FACTOR = 100;

/** Collects garbage when the process has grown and the node is idle. */
export class IdleCollector {
  readonly #pendingCount: () => number;
  readonly #runtime: MemoryRuntime;
  #rssAfterCollection: number;
  /** The earliest time for the next collection. */
  #notBefore = 0;
  #events = 0;
  /** The maximum number of pending RPCs since the last collection. */
  #pendingMax = 0;
  #cancelTimer: (() => void) | undefined;

  constructor(
    pendingCount: () => number,
    runtime: MemoryRuntime,
  ) {
    this.#pendingCount = pendingCount;
    this.#runtime = runtime;
    this.#rssAfterCollection = runtime.memoryUsage().rss;
  }

  /** Reports an event that may use or free memory. */
  recordActivity(): void {
    this.#events++;
    this.#pendingMax = Math.max(this.#pendingMax, this.#pendingCount());
    if (this.#cancelTimer === undefined) this.#scheduleCheck();
  }

  /** Ends the checks. */
  stop(): void {
    this.#cancelTimer?.();
  }

  #scheduleCheck(): void {
    this.#cancelTimer = this.#runtime.eventLoop.setTimer(
      () => this.#check(),
      CHECK_INTERVAL_MS,
    );
  }

  async #check(): Promise<void> {
    const isBusy = this.#events > MAX_IDLE_EVENTS;
    this.#events = 0;
    if (isBusy || this.#runtime.now() < this.#notBefore) {
      return this.#scheduleCheck();
    }
    this.#cancelTimer = undefined;
    if (this.#isWorthCollecting()) await this.#collect();
  }

  #isWorthCollecting(): boolean {
    const { rss, heapUsed } = this.#runtime.memoryUsage();
    const hasGrown = rss >= this.#rssAfterCollection + MIN_GROWTH_BYTES;
    const liveBytes = heapUsed - this.#pendingMax * GARBAGE_BYTES_PER_RPC;
    return hasGrown && liveBytes <= MAX_HEAP_BYTES &&
      this.#pendingCount() <= MAX_IDLE_PENDING;
  }

  async #collect(): Promise<void> {
    const { collect, memoryUsage, now } = this.#runtime;
    this.#pendingMax = 0;
    const startedAt = now();
    await collect();
    const endedAt = now();
    this.#notBefore = endedAt + PAUSE_FACTOR * (endedAt - startedAt);
    this.#rssAfterCollection = memoryUsage().rss;
  }
}
