/**
 * The callback reaper. It wakes at the earliest deadline, removes the expired
 * callbacks, calls each with a timeout error, and reports their number. It has
 * one timer for all RPCs, and none while nothing is pending.
 */
import { InputWait, type InputWaitOptions } from "./input_wait.ts";
import type { ReapReport } from "./rpc_stats.ts";
import { TimeoutErrors } from "./timeout_errors.ts";

interface ReaperOptions extends InputWaitOptions {
  /** Wake at this interval, instead of at the earliest deadline. */
  intervalMs: number | undefined;
  report: (report: ReapReport) => void;
}

export class Reaper {
  readonly #options: ReaperOptions;
  readonly #inputWait: InputWait;
  /** A cache, because errors are slow to create. */
  readonly #errors = new TimeoutErrors();
  #timer: { wakesAt: number; cancel: () => void } | undefined;

  constructor(options: ReaperOptions) {
    this.#options = options;
    this.#inputWait = new InputWait(options);
  }

  get wakesAt(): number {
    return this.#timer?.wakesAt ?? Infinity;
  }

  /** Adjusts the timer. Call this after adding or removing an RPC. */
  update(): void {
    if (!this.#inputWait.isIdle) return; // a reap calls this when it ends
    const { pending, clock, intervalMs } = this.#options;
    if (pending.size === 0) this.#cancelTimer();
    else if (intervalMs !== undefined) {
      if (this.#timer === undefined) this.#wakeAt(clock.now() + intervalMs);
    } else if (pending.firstDeadline < this.wakesAt) {
      this.#wakeAt(pending.firstDeadline);
    }
  }

  #wakeAt(time: number): void {
    const { clock } = this.#options;
    this.#cancelTimer();
    const now = clock.now();
    const delayMs = Math.max(0, Math.ceil(time - now)); // timers drop fractions
    const cancel = clock.setTimer(() => this.#reap(now + delayMs), delayMs);
    this.#timer = { wakesAt: time, cancel };
  }

  #reap(plannedAt: number): void {
    const { pending, clock, report } = this.#options;
    const wokeAt = clock.now();
    this.#timer = undefined;
    // The RPC that the timer was set for may have been answered since.
    if (pending.firstDeadline > wokeAt) return this.update();
    let count = 0;
    let oldestAgeMs = 0;
    this.#inputWait.run(wokeAt, wokeAt - plannedAt, {
      expire: (rpc, overdueMs) => {
        count++;
        oldestAgeMs = Math.max(oldestAgeMs, rpc.timeoutMs + overdueMs);
        pending.expire(rpc, this.#errors.get(rpc.dest, rpc.timeoutMs));
      },
      finish: () => {
        this.#errors.trim();
        this.update();
        if (count > 0) report({ count, oldestAgeMs, remaining: pending.size });
      },
    });
  }

  /** Stops for good. A reap in progress ends, and is reported. */
  stop(): void {
    this.#cancelTimer();
    this.#inputWait.stop();
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
