/**
 * The timers that a node has set in the kernel: `alarm`, interval timers, POSIX
 * timers and `timerfd`.
 */

/** A timer on the node's virtual clock. */
export interface Timer {
  /**
   * The next expiry on the node's monotonic clock; `Infinity` if it is not set.
   */
  dueNs: number;
  /** The time between expiries; 0 if there is only one. */
  intervalNs: number;
  /** Whether the timer's absolute times are on the wall clock. */
  readonly isWall: boolean;
  /** For a `timerfd`: Gyre's copy of the descriptor. */
  readonly fd?: number;
  /** Called with the number of expiries since the last call. */
  fire(count: number): void;
}

/** A node's timers, by a key that names their kind and their owner. */
export class Timers extends Map<string, Timer> {
  #lastId = 0;

  /** Returns the id of a new POSIX timer. */
  nextId(): number {
    return ++this.#lastId;
  }

  /** The time of the next expiry. */
  get dueNs(): number {
    let first = Infinity;
    for (const { dueNs } of this.values()) first = Math.min(first, dueNs);
    return first;
  }

  /**
   * Fires each timer that has expired by `ns`, and schedules its next expiry.
   */
  fireDue(ns: number): void {
    for (const timer of this.values()) {
      const { dueNs, intervalNs } = timer;
      if (dueNs > ns) continue;
      const repeats = intervalNs !== 0;
      const count = repeats ? 1 + Math.floor((ns - dueNs) / intervalNs) : 1;
      timer.dueNs = repeats ? dueNs + count * intervalNs : Infinity;
      timer.fire(count);
    }
  }
}
