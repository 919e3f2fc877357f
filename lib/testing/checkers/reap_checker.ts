/**
 * Checks when a node's RPCs time out, and how it reports them. A "reap" is one pass
 * over the expired RPCs. It may take several turns of the event loop.
 */
import type { ReapReport } from "../../core/rpc/rpc_stats.ts";
import type { ObservedRpc } from "./observed_rpc.ts";
import type { ObservedLimits, OracleWorld } from "./oracle_world.ts";

/** Timer delays are whole milliseconds, so a timer may fire up to this much late. */
export const TIMER_RESOLUTION_MS = 1;
/** The tolerance for rounding errors in comparisons of times. */
const EPSILON_MS = 0.01;
/** A reap must yield to the event loop after this time. */
const TIME_SLICE_MS = 2;
/**
 * A reap reads the clock once per this many callbacks, so it may overrun its time
 * slice by the duration of that many callbacks.
 */
const CALLBACKS_PER_CLOCK_READ = 8;

/** Checks the timeouts of one process. */
export class ReapChecker {
  readonly #world: OracleWorld;
  readonly #limits: ObservedLimits;
  /**
   * The RPCs that timed out since the last report: their number, and bounds for
   * the age of the oldest.
   */
  #unreported = { count: 0, minAgeMs: 0, maxAgeMs: 0 };
  #lastTimedOut: ObservedRpc | undefined;
  #timeoutCountInTurn = 0;
  /** The duration of the callbacks of this turn's timeouts. */
  #timeoutMsInTurn = 0;
  /** The duration of all callbacks of this turn. One callback may cancel other RPCs. */
  #callbackMsInTurn = 0;

  constructor(world: OracleWorld, limits: ObservedLimits) {
    this.#world = world;
    this.#limits = limits;
  }

  /** Whether an RPC has timed out in this turn. */
  get hasReapedInTurn(): boolean {
    return this.#timeoutCountInTurn > 0;
  }

  /**
   * Checks the time and order of an RPC's timeout, and records it for the checks at
   * the end of the turn. `callbackMs` is the duration of the RPC's callback.
   */
  onTimeout(rpc: ObservedRpc, callbackMs: number): void {
    this.#checkTiming(rpc);
    this.#checkOrder(rpc);
    // The node may have read its clock before any of this turn's callbacks.
    const maxAgeMs = this.#world.now() - rpc.registeredAt;
    const minAgeMs = maxAgeMs - this.#callbackMsInTurn;
    const unreported = this.#unreported;
    unreported.count++;
    // Both bounds are for the oldest RPC, so even the lower bound is a maximum.
    unreported.minAgeMs = Math.max(unreported.minAgeMs, minAgeMs);
    unreported.maxAgeMs = Math.max(unreported.maxAgeMs, maxAgeMs);
    this.#timeoutCountInTurn++;
    this.#timeoutMsInTurn += callbackMs;
  }

  /** Counts the duration of any RPC's callback. For a timeout, call `onTimeout` first. */
  onCallback(callbackMs: number): void {
    this.#callbackMsInTurn += callbackMs;
  }

  /** Compares a report to `onReap` with the RPCs that timed out since the previous one. */
  checkReport(report: ReapReport): void {
    const { count, minAgeMs, maxAgeMs } = this.#unreported;
    this.#unreported = { count: 0, minAgeMs: 0, maxAgeMs: 0 };
    const isAgeRight = report.oldestAgeMs >= minAgeMs - EPSILON_MS &&
      report.oldestAgeMs <= maxAgeMs + EPSILON_MS;
    const isRight = report.count === count && isAgeRight;
    if (isRight || !this.#limits.reportsReaps) return;
    this.#world.reportViolation(
      "reported",
      `\`onReap\` got ${report.count} RPCs, the oldest of ${report.oldestAgeMs} ms, but ${count} timed out, the oldest of ${minAgeMs} to ${maxAgeMs} ms`,
    );
  }

  /** Checks at the end of a run that every timeout was reported. */
  checkAllReported(): void {
    if (this.#unreported.count > 0 && this.#limits.reportsReaps) {
      this.#world.reportViolation(
        "reported",
        `\`onReap\` was never called for ${this.#unreported.count} RPCs that timed out`,
      );
    }
  }

  /** Resets the per-turn counters. Call this after all checks of a turn. */
  resetTurn(): void {
    this.#timeoutCountInTurn = 0;
    this.#timeoutMsInTurn = 0;
    this.#callbackMsInTurn = 0;
  }

  /** Checks that the reap has yielded in time. */
  checkStall(): void {
    const count = this.#timeoutCountInTurn;
    if (count === 0) return;
    const totalMs = this.#timeoutMsInTurn;
    const meanCallbackMs = totalMs / count;
    const allowedOverrunMs = CALLBACKS_PER_CLOCK_READ * meanCallbackMs;
    if (totalMs > TIME_SLICE_MS + allowedOverrunMs + EPSILON_MS) {
      this.#world.reportViolation(
        "no-long-stalls",
        `${count} RPCs timed out in one turn of ${totalMs} ms`,
      );
    }
  }

  /** Checks that an RPC timed out neither too early nor too late. */
  #checkTiming(rpc: ObservedRpc): void {
    const now = this.#world.now();
    const { reapIntervalMs, inputGraceMs, inputCheckMs } = this.#limits;
    if (now < rpc.deadline) {
      this.#world.reportViolation(
        "never-early",
        `RPC ${rpc.id} timed out ${rpc.deadline - now} ms before its deadline`,
      );
    }
    const isInGracePeriod = now < rpc.deadline + inputGraceMs;
    if (isInGracePeriod && this.#world.hasUnreadReply(rpc)) {
      this.#world.reportViolation(
        "never-early",
        `RPC ${rpc.id} timed out while its reply could be read`,
      );
    }
    // The node is not to blame for time in which it was blocked or ran callbacks.
    const earliestTimeoutAt = Math.max(
      rpc.deadline,
      this.#world.heldUpUntilMs(),
    );
    const lateMs = now - earliestTimeoutAt - this.#callbackMsInTurn;
    const toleranceMs = TIMER_RESOLUTION_MS + EPSILON_MS;
    if (lateMs > reapIntervalMs + inputCheckMs + toleranceMs) {
      this.#world.reportViolation(
        "exactly-once",
        `RPC ${rpc.id} timed out ${lateMs} ms late for no reason`,
      );
    }
  }

  /**
   * Checks that an RPC was not due before the previous one to time out, and
   * records it.
   */
  #checkOrder(rpc: ObservedRpc): void {
    const last = this.#lastTimedOut;
    this.#lastTimedOut = rpc;
    if (last === undefined || !isDueBefore(rpc, last)) return;
    this.#world.reportViolation(
      "in-order",
      `RPC ${rpc.id}, due at ${rpc.deadline}, timed out after RPC ${last.id}, due at ${last.deadline}`,
    );
  }
}

/** Whether `a` must time out before `b`. At equal deadlines, the lower id goes first. */
function isDueBefore(a: ObservedRpc, b: ObservedRpc): boolean {
  return a.deadline === b.deadline ? a.id < b.id : a.deadline < b.deadline;
}
