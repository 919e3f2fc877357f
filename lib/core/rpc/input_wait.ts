/**
 * Makes a reap wait for unread input. A busy or paused process finds its timer
 * due while replies that came in time still lie in stdin. Reaping at once would
 * time out RPCs that were answered. But input may never stop, so the wait ends
 * after a grace period: `graceMs`, by default 2 s on top of the timeout.
 *
 *     graceStart        wokeAt                  graceStart + graceMs
 *     ────┬───────────────┬───────────────────────────────┬────▶ time
 *         │               └─ the wait begins              └─ it gives up
 *         └─ usually equal to `wokeAt`: see `startOfGrace`
 *
 * Once the input is read, the RPCs with deadlines up to `wokeAt` expire. If the
 * wait gives up, only those up to `graceStart` do, as they had their full grace.
 */
import type { Clock } from "../../util/clock.ts";

export interface InputWaitOptions {
  clock: Clock;
  graceMs: number;
  /**
   * Calls `then` once the node has handled all input that can be read now.
   * If the caller's timer was `lateMs` late, it waits longer, as reads may be late too.
   */
  afterInput: (lateMs: number, then: () => void) => void;
}

/** The times that a reap starts with, in ms. */
interface ReapTimes {
  wokeAt: number;
  firstDeadline: number;
  lastReapEndedAt: number;
}

/** A reap whose grace period is used up still gets the time to read a full pipe. */
const MIN_WAIT_MS = 20;

/** Returns the time from which the grace counts. It is never after `wokeAt`. */
function startOfGrace(times: ReapTimes, graceMs: number): number {
  const { wokeAt, firstDeadline, lastReapEndedAt } = times;
  if (firstDeadline > lastReapEndedAt) return wokeAt;
  // The first RPC fell due during the last reap, so it has been waiting since
  // its deadline. A new grace period would add to that wait.
  const startForMinWait = Math.min(wokeAt, wokeAt + MIN_WAIT_MS - graceMs);
  return Math.max(firstDeadline, startForMinWait);
}

/** The waits of one reap: there is one before each of its time slices. */
export class InputWait {
  readonly #options: InputWaitOptions;
  readonly #graceStart: number;
  #cutoff: number;
  /** The current wait. Only the first of its callbacks to run has an effect. */
  #current: { cancelTimer?: () => void } | undefined;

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
    const wait = {};
    this.#current = wait;
    const end = () => {
      if (this.#current !== wait) return;
      this.cancel();
      then();
    };
    const giveUp = () => {
      this.#cutoff = this.#graceStart;
      end();
    };
    const leftMs = Math.ceil(this.#graceStart + graceMs - clock.now());
    if (leftMs <= 0) return giveUp();
    afterInput(lateMs, end);
    if (this.#current !== wait) return; // there was no unread input
    this.#current.cancelTimer = clock.setTimer(giveUp, leftMs);
  }

  /** Lets the event loop run first, so that new input can arrive. */
  waitAfterTurn(then: () => void): void {
    const { clock } = this.#options;
    const since = clock.now();
    const resume = () => this.wait(clock.now() - since, then);
    this.#current = { cancelTimer: clock.setTimer(resume, 0) };
  }

  /** Ends the current wait without calling its function. */
  cancel(): void {
    this.#current?.cancelTimer?.();
    this.#current = undefined;
  }
}
