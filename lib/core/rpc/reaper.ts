/**
 * The callback reaper. It wakes at the earliest deadline, removes the expired
 * callbacks, calls each with a timeout error, and reports their number. It has
 * one timer for all RPCs, and none while nothing is pending.
 *
 *     update ─▶ timer ─▶ start ─▶ wait for input ─▶ expire ─▶ finish
 *                                       ▲             │ 2 ms have passed
 *                                       └─────────────┘
 */
import { TimeSlice } from "../../util/time_slices.ts";
import { InputWait, type InputWaitOptions } from "./input_wait.ts";
import type { PendingRpcs } from "./pending_rpcs.ts";
import type { ReapReport } from "./rpc_stats.ts";
import { TimeoutErrors } from "./timeout_errors.ts";

interface ReaperOptions extends InputWaitOptions {
  pending: PendingRpcs;
  /** Wake at this interval, instead of at the earliest deadline. */
  intervalMs: number | undefined;
  report: (report: ReapReport) => void;
}

/** A reap in progress. */
interface Reap {
  readonly input: InputWait;
  count: number;
  oldestAgeMs: number;
}

export class Reaper {
  readonly #options: ReaperOptions;
  /** A cache, because errors are slow to create. */
  readonly #timeoutErrors = new TimeoutErrors();
  #timer: { wakesAt: number; cancel: () => void } | undefined;
  #reap: Reap | undefined;
  #lastReapEndedAt = -Infinity;
  #isStopped = false;

  constructor(options: ReaperOptions) {
    this.#options = options;
  }

  get wakesAt(): number {
    return this.#timer?.wakesAt ?? Infinity;
  }

  /** Adjusts the timer. Call this after adding or removing an RPC. */
  update(): void {
    if (this.#reap || this.#isStopped) return; // a reap calls this when it ends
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
    const cancel = clock.setTimer(() => this.#start(now + delayMs), delayMs);
    this.#timer = { wakesAt: time, cancel };
  }

  #start(plannedAt: number): void {
    const { pending: { firstDeadline }, clock } = this.#options;
    const wokeAt = clock.now();
    this.#timer = undefined;
    // The RPC that the timer was set for may have been answered since.
    if (firstDeadline > wokeAt) return this.update();
    const lastReapEndedAt = this.#lastReapEndedAt;
    const times = { wokeAt, firstDeadline, lastReapEndedAt };
    const input = new InputWait(this.#options, times);
    const reap = this.#reap = { input, count: 0, oldestAgeMs: 0 };
    input.wait(wokeAt - plannedAt, () => this.#expire(reap));
  }

  /** Times out the expired RPCs in deadline order, pausing between time slices. */
  #expire(reap: Reap, slice = new TimeSlice(this.#options.clock)): void {
    const { pending } = this.#options;
    while (!this.#isStopped && pending.firstDeadline <= reap.input.cutoff) {
      if (!slice.tryStartStep()) return this.#pause(reap, slice);
      const rpc = pending.first!; // a deadline has passed, so there is an RPC
      const overdueMs = slice.now - pending.firstDeadline;
      reap.count++;
      reap.oldestAgeMs = Math.max(reap.oldestAgeMs, rpc.timeoutMs + overdueMs);
      pending.expire(rpc, this.#timeoutErrors.get(rpc.dest, rpc.timeoutMs));
    }
    this.#finish();
  }

  /** Lets other code run, so that a long reap doesn't stall the node. */
  #pause(reap: Reap, slice: TimeSlice): void {
    const resume = () => this.#expire(reap, slice);
    const waitForNextSlice = () => {
      if (!this.#isStopped) reap.input.waitAfterTurn(() => this.#expire(reap));
    };
    slice.pause(resume, waitForNextSlice);
  }

  /** Ends the reap in progress, if there is one, and reports it. */
  #finish(): void {
    if (this.#reap === undefined) return;
    const { pending, clock, report } = this.#options;
    const { input, count, oldestAgeMs } = this.#reap;
    input.cancel();
    this.#reap = undefined;
    this.#lastReapEndedAt = clock.now();
    this.#timeoutErrors.clearIfOversized();
    this.update();
    if (count > 0) report({ count, oldestAgeMs, remaining: pending.size });
  }

  /** Stops the reaper permanently. A reap in progress ends, and is reported. */
  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
    this.#finish();
  }

  #cancelTimer(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
  }
}
