/** Invokes the callbacks of expired RPCs, once unread input has been handled. */
import type { Clock } from "../util/clock.ts";
import { isThenable } from "../util/guard.ts";
import type { PendingRpcs } from "./pending_rpcs.ts";
import { slice } from "../util/time_slices.ts";

/** The result of one reap. Reaps without expired callbacks are not reported. */
export interface ReapReport {
  /** Number of expired callbacks. */
  count: number;
  /** Age of the oldest of them in ms, when it was reaped. */
  oldestAgeMs: number;
  /** Number of callbacks still pending. */
  remaining: number;
}

/** Options of a {@linkcode Reaper}. */
export interface ReaperOptions {
  /** The pending callbacks. */
  pending: PendingRpcs;
  /** The clock that their deadlines refer to. */
  clock: Clock;
  /**
   * Scan at this interval in ms instead of at the earliest deadline.
   *
   * @default {undefined}
   */
  intervalMs?: number | undefined;
  /** Called after each reap that found expired callbacks. */
  report: (report: ReapReport) => void;
  /**
   * Resolves once all input that is readable now has been handled; `undefined`
   * if there is none. The argument is the timer's delay beyond its due time, in
   * ms. If it throws or rejects, the reap starts at once.
   */
  caughtUp: (lateMs: number) => Promise<void> | undefined;
  /** Called with errors of `caughtUp`. */
  failed: (error: unknown) => void;
  /** The longest wait of expired callbacks for `caughtUp`, in ms. */
  graceMs: number;
}

/** A reap in progress. Its times are in ms on the clock. */
interface Reap {
  /** Callbacks with deadlines up to this time are reaped. */
  due: number;
  /** The start of the grace period. Invariant: `graceFrom <= due`. */
  readonly graceFrom: number;
  readonly report: ReapReport;
}

/** Even a reap whose grace period is used up waits so many ms for input: time to read a full pipe. */
const MIN_WAIT_MS = 20;

/**
 * Reaps expired callbacks. One timer is armed for the earliest deadline, or for
 * the next interval, and none while nothing is pending. When it fires, the reaper
 *
 * 1. waits until the readable input has been handled, which may contain replies,
 *    but for at most `graceMs`;
 * 2. pops the expired callbacks and calls each with a timeout error, and goes
 *    back to step 1 every few milliseconds, so that the node stays responsive;
 * 3. arms the timer again, and reports the number.
 */
export class Reaper {
  readonly #options: ReaperOptions;
  #cancelTimer: (() => void) | undefined;
  #armedFor = Infinity;
  #reap: Reap | undefined;
  #lastReapEndedAt = -Infinity;
  #stopped = false;

  constructor(options: ReaperOptions) {
    this.#options = options;
  }

  /** The time that the timer is armed for, in ms on the clock; `Infinity` without a timer. */
  get armedFor(): number {
    return this.#armedFor;
  }

  /** Adapts the timer. Call this after a callback was registered or settled. */
  update(): void {
    if (this.#stopped || this.#reap) return; // a reap re-arms when it is done
    const { pending, clock, intervalMs } = this.#options;
    if (pending.size === 0) this.#disarm();
    else if (intervalMs !== undefined) {
      if (this.#cancelTimer === undefined) this.#arm(clock.now() + intervalMs);
    } else if (pending.firstDeadline < this.#armedFor) {
      this.#arm(pending.firstDeadline);
    }
  }

  /** Stops permanently. A reap in progress ends and is reported. */
  stop(): void {
    this.#disarm();
    this.#stopped = true;
    this.#endReap();
  }

  #arm(time: number): void {
    const { clock } = this.#options;
    this.#disarm();
    this.#armedFor = time;
    const now = clock.now();
    // A fraction would be cut off, and the timer would fire early.
    const delayMs = Math.max(0, Math.ceil(time - now));
    this.#cancelTimer = clock.setTimer(
      () => this.#fire(now + delayMs),
      delayMs,
    );
  }

  #disarm(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#armedFor = Infinity;
  }

  #fire(expectedAt: number): void {
    const { pending, clock } = this.#options;
    const now = clock.now();
    this.#disarm();
    if (pending.firstDeadline > now) return this.update();
    const report = { count: 0, oldestAgeMs: 0, remaining: 0 };
    this.#reap = { due: now, graceFrom: this.#graceFrom(now), report };
    this.#afterInput(this.#reap, now - expectedAt);
  }

  /**
   * The grace period normally starts now: a process that was stopped has not read
   * its input yet. If the deadline passed while the previous reap waited for
   * input, it started then. Otherwise the waits would add up.
   */
  #graceFrom(now: number): number {
    const { pending: { firstDeadline }, graceMs } = this.#options;
    if (firstDeadline > this.#lastReapEndedAt) return now;
    return Math.min(now, Math.max(firstDeadline, now + MIN_WAIT_MS - graceMs));
  }

  /** Reaps a slice once readable input has been handled, or the grace period is over. */
  #afterInput(reap: Reap, lateMs: number): void {
    const { clock, graceMs, failed } = this.#options;
    const stopWaiting = () => {
      reap.due = reap.graceFrom; // later deadlines have some grace left
      this.#slice(reap);
    };
    const leftMs = Math.ceil(reap.graceFrom + graceMs - clock.now());
    if (leftMs <= 0) return stopWaiting();
    const handled = this.#caughtUp(lateMs);
    if (handled === undefined) return this.#slice(reap);
    const cancel = this.#cancelTimer = clock.setTimer(stopWaiting, leftMs);
    const start = () => {
      if (this.#cancelTimer === cancel) this.#slice(reap); // not too late, nor stopped
    };
    handled.then(start, (error) => {
      failed(error);
      start();
    });
  }

  #caughtUp(lateMs: number): Promise<void> | undefined {
    const { caughtUp, failed } = this.#options;
    try {
      const handled = caughtUp(lateMs);
      return isThenable(handled) ? Promise.resolve(handled) : undefined;
    } catch (error) {
      failed(error);
      return undefined;
    }
  }

  #slice(reap: Reap): void {
    const { pending, clock } = this.#options;
    const { due, report } = reap;
    this.#disarm();
    const step = (now: number) =>
      !this.#stopped && pending.reapFirst(due, now, report);
    slice(clock, step, (more) => {
      if (this.#stopped) return;
      if (!more) return this.#endReap();
      const setAt = clock.now();
      this.#cancelTimer = clock.setTimer(() => {
        this.#disarm();
        // Replies may have arrived in the meantime.
        this.#afterInput(reap, clock.now() - setAt);
      }, 0);
    });
  }

  #endReap(): void {
    const report = this.#reap?.report;
    this.#reap = undefined;
    this.#lastReapEndedAt = this.#options.clock.now();
    this.update();
    if (report === undefined || report.count === 0) return;
    report.remaining = this.#options.pending.size;
    this.#options.report(report);
  }
}
