/**
 * Delays a reap (a pass that times out RPCs) until unread input is handled. In a
 * busy or paused process, the timer can fire while punctual replies are still
 * queued in stdin, and their RPCs must not time out. Input may never stop, so the
 * wait ends after a grace period: `graceMs`, by default 2 s on top of the timeout.
 *
 *     graceStart        wokeAt                  graceStart + graceMs
 *     ────┬───────────────┬───────────────────────────────┬────▶ time
 *         │               └─ the wait begins              └─ it gives up
 *         └─ usually equal to `wokeAt`: see `startOfGrace`
 *
 * Once the input is read, the RPCs with deadlines up to `wokeAt` expire. If the
 * wait gives up, the cutoff is `graceStart`: later RPCs still have grace time left.
 */
import type { Clock } from "../../util/clock.ts";

export interface InputWaitOptions {
  clock: Clock;
  /** The longest time that unread input may delay a reap. */
  graceMs: number;
  /**
   * Calls `then` once the node has handled all input that can be read now.
   * `lateMs` is how late the caller's timer fired. Reads may be equally delayed.
   */
  afterInput: (lateMs: number, then: () => void) => void;
}

/** The timestamps that determine a reap's grace period, in ms. */
interface ReapTimes {
  /** The time at which the reaper's timer fired. */
  wokeAt: number;
  firstDeadline: number;
  lastReapEndedAt: number;
}

/** Identifies one wait, so that callbacks of finished waits can be ignored. */
type WaitToken = { cancelTimer?: () => void };

/** Enough time to drain a full pipe. Every reap gets this, or `graceMs` if less. */
const MIN_WAIT_MS = 20;

/** Returns the start of the grace period, which is never after `wokeAt`. */
function startOfGrace(times: ReapTimes, graceMs: number): number {
  const { wokeAt, firstDeadline, lastReapEndedAt } = times;
  if (firstDeadline > lastReapEndedAt) return wokeAt;
  // The first RPC was due when the last reap ended, so it has been waiting since
  // its deadline. A new grace period would add to that wait, so it is backdated
  // to that deadline, but must still end `MIN_WAIT_MS` or more after `wokeAt`.
  const earliestEnd = wokeAt + MIN_WAIT_MS;
  const earliestStart = Math.min(wokeAt, earliestEnd - graceMs);
  return Math.max(firstDeadline, earliestStart);
}

/** Waits for unread input before each time slice of one reap. */
export class InputWait {
  readonly #options: InputWaitOptions;
  readonly #graceStart: number;
  #cutoff: number;
  #currentWait: WaitToken | undefined;

  constructor(options: InputWaitOptions, times: ReapTimes) {
    this.#options = options;
    this.#graceStart = startOfGrace(times, options.graceMs);
    this.#cutoff = times.wokeAt;
  }

  /** The latest deadline that may expire after the wait. */
  get cutoff(): number {
    return this.#cutoff;
  }

  /** Calls `then` once the input is read, or the grace period is over. */
  wait(lateMs: number, then: () => void): void {
    const { clock, graceMs, afterInput } = this.#options;
    const token: WaitToken = {};
    this.#currentWait = token;
    const end = () => {
      if (this.#currentWait !== token) return;
      this.cancel();
      then();
    };
    const giveUp = () => {
      this.#cutoff = this.#graceStart;
      end();
    };
    const remainingMs = Math.ceil(this.#graceStart + graceMs - clock.now());
    if (remainingMs <= 0) return giveUp();
    afterInput(lateMs, end);
    if (this.#currentWait !== token) return; // the wait ended synchronously
    token.cancelTimer = clock.setTimer(giveUp, remainingMs);
  }

  /** Like `wait`, but yields to the event loop first, so that new input can arrive. */
  waitAfterTurn(then: () => void): void {
    const { clock } = this.#options;
    const yieldedAt = clock.now();
    const resume = () => this.wait(clock.now() - yieldedAt, then);
    this.#currentWait = { cancelTimer: clock.setTimer(resume, 0) };
  }

  /** Ends the current wait without calling its callback. */
  cancel(): void {
    this.#currentWait?.cancelTimer?.();
    this.#currentWait = undefined;
  }
}
