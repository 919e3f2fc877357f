/**
 * Makes a reap wait for unread input. A busy or paused process finds its timer
 * due while replies that came in time still lie in stdin. Reaping at once would
 * time out RPCs that were answered. But input may never stop, so the wait ends
 * after a grace period: `graceMs`, by default 2 s on top of the timeout.
 *
 *     idle ──▶ waiting ──▶ reaping ──▶ idle
 *                 ▲            │ 2 ms have passed, and more RPCs are due
 *                 └─ yielding ◀┘
 */
import type { Clock } from "../../util/clock.ts";
import { slice } from "../../util/time_slices.ts";
import type { PendingRpc, PendingRpcs } from "./pending_rpcs.ts";

export interface InputWaitOptions {
  pending: PendingRpcs;
  clock: Clock;
  graceMs: number;
  /**
   * Calls `then` once the node has handled all input that can be read now.
   * If the caller's timer was late, reads may be late too, so it looks longer.
   */
  afterInput: (lateMs: number, then: () => void) => void;
}

interface ReapSteps {
  expire: (rpc: PendingRpc, overdueMs: number) => void;
  finish: () => void;
}

interface Reap extends ReapSteps {
  /** The latest deadline that this reap covers. */
  due: number;
  /** The start of the grace period. Invariant: `graceFrom <= due`. */
  readonly graceFrom: number;
}

interface State {
  readonly name: "idle" | "waiting" | "reaping" | "yielding" | "stopped";
  readonly reap?: Reap;
  /** A timer that belongs to this state, and ends with it. */
  cancelTimer?: () => void;
}

/** A reap whose grace period is used up still gets the time to read a full pipe. */
const MIN_WAIT_MS = 20;

export class InputWait {
  readonly #options: InputWaitOptions;
  #state: State = { name: "idle" };
  #lastReapEndedAt = -Infinity;

  constructor(options: InputWaitOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#state.name === "idle";
  }

  /** Expires the RPCs that are due `now`, unless the unread input answers them. */
  run(now: number, lateMs: number, { expire, finish }: ReapSteps): void {
    const { pending: { firstDeadline }, graceMs } = this.#options;
    let graceFrom = now;
    if (firstDeadline <= this.#lastReapEndedAt) {
      // This RPC fell due during the last reap. So that waits don't add up, its
      // grace counts from its deadline, but `MIN_WAIT_MS` of it must remain.
      const earliest = Math.min(now, now + MIN_WAIT_MS - graceMs);
      graceFrom = Math.max(firstDeadline, earliest);
    }
    this.#wait({ expire, finish, due: now, graceFrom }, lateMs);
  }

  #wait(reap: Reap, lateMs: number): void {
    const { clock, graceMs, afterInput } = this.#options;
    const giveUp = () => {
      reap.due = reap.graceFrom; // later RPCs wait on, for the next reap
      this.#reapSlice(reap);
    };
    const leftMs = Math.ceil(reap.graceFrom + graceMs - clock.now());
    if (leftMs <= 0) return giveUp();
    const waiting = this.#enter({ name: "waiting", reap });
    afterInput(lateMs, () => {
      if (this.#state === waiting) this.#reapSlice(reap);
    });
    if (this.#state !== waiting) return; // there was no unread input
    waiting.cancelTimer = clock.setTimer(giveUp, leftMs);
  }

  #reapSlice(reap: Reap): void {
    const { pending, clock } = this.#options;
    this.#enter({ name: "reaping", reap });
    const isStopped = () => this.#state.name === "stopped";
    const isDue = () => !isStopped() && pending.firstDeadline <= reap.due;
    const step = (now: number) => {
      if (isDue()) reap.expire(pending.first!, now - pending.firstDeadline);
      return isDue();
    };
    slice(clock, step, (hasMore) => {
      if (isStopped()) return;
      if (hasMore) this.#yield(reap);
      else this.#finish("idle");
    });
  }

  /** Lets the event loop run, so that a long reap doesn't stall the node. */
  #yield(reap: Reap): void {
    const { clock } = this.#options;
    const since = clock.now();
    const resume = () => this.#wait(reap, clock.now() - since);
    const cancelTimer = clock.setTimer(resume, 0);
    this.#enter({ name: "yielding", reap, cancelTimer });
  }

  stop(): void {
    this.#finish("stopped");
  }

  #finish(name: "idle" | "stopped"): void {
    const { reap } = this.#state;
    this.#enter({ name });
    this.#lastReapEndedAt = this.#options.clock.now();
    reap?.finish();
  }

  #enter(state: State): State {
    this.#state.cancelTimer?.();
    this.#state = state;
    return state;
  }
}
