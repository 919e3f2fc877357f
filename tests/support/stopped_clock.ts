/** Keeps the machine's speed from using up the time limits of a search. */

export interface StoppedClock extends Disposable {
  /** Pretends that real time has passed. */
  skip(ms: number): void;
}

/**
 * Stops `performance.now()`, and keeps `AbortSignal.timeout()` from aborting,
 * until the result is disposed of. Timers still fire.
 */
export function stopClock(): StoppedClock {
  const { now } = performance;
  const { timeout } = AbortSignal;
  let nowMs = Math.floor(performance.now()); // sums of whole numbers are exact
  performance.now = () => nowMs;
  AbortSignal.timeout = () => new AbortController().signal;
  return {
    skip: (ms) => void (nowMs += ms),
    [Symbol.dispose]() {
      performance.now = now;
      AbortSignal.timeout = timeout;
    },
  };
}
