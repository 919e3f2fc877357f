/** Forces a garbage collection when the node is idle: V8 collects only while code runs. */
import type { EventLoop } from "./event_loop.ts";

/** The runtime functions that {@linkcode Memory} needs. */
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

/** Interval of checks in ms. They begin with an event, and end when the node is idle. */
const LOOK_MS = 1000;
/** The node is idle if there were at most so many events since the previous check. */
const FEW_EVENTS = 100;
/** Minimum growth in bytes for a collection, which takes about 40 ms. */
const GROWN_BYTES = 12 * 1024 * 1024;
/** With more pending RPCs than this, the memory is in use. */
const FEW_PENDING = 1000;
/** A larger heap takes too long to collect. */
const HEAP_BYTES = 128 * 1024 * 1024;
/** The garbage that an RPC and its callback leave. It doesn't count as heap: collecting it takes no time. */
const RPC_BYTES = 300;
/** Minimum time between collections, as a multiple of the time that the previous one took. */
const PAUSE = 100;

/** Collects garbage when the process has grown and the node is idle. */
export class Memory {
  readonly #pendingCount: () => number;
  readonly #runtime: MemoryRuntime;
  #collectedBytes: number;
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
    this.#collectedBytes = runtime.memoryUsage().rss;
  }

  /** Reports an event that may use or free memory. */
  used(): void {
    this.#events++;
    this.#pendingMax = Math.max(this.#pendingMax, this.#pendingCount());
    if (this.#cancelTimer === undefined) this.#arm();
  }

  /** Ends the checks. */
  stop(): void {
    this.#cancelTimer?.();
  }

  #arm(): void {
    this.#cancelTimer = this.#runtime.eventLoop.setTimer(
      () => this.#look(),
      LOOK_MS,
    );
  }

  async #look(): Promise<void> {
    const { collect, memoryUsage, now } = this.#runtime;
    const busy = this.#events > FEW_EVENTS;
    this.#events = 0;
    if (busy || now() < this.#notBefore) {
      return this.#arm();
    }
    this.#cancelTimer = undefined;
    const { rss, heapUsed } = memoryUsage();
    if (
      rss < this.#collectedBytes + GROWN_BYTES ||
      heapUsed - this.#pendingMax * RPC_BYTES > HEAP_BYTES ||
      this.#pendingCount() > FEW_PENDING
    ) return;
    this.#pendingMax = 0;
    const startedAt = now();
    await collect();
    const endedAt = now();
    this.#notBefore = endedAt + PAUSE * (endedAt - startedAt);
    this.#collectedBytes = memoryUsage().rss;
  }
}
