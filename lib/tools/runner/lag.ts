/**
 * Measures how late Gyre's own timers are. Late timers lower the rate of
 * requests, and delay messages.
 */
import type { Scheduler } from "../../testing/util/scheduler.ts";

/** Timers fire up to this late even on an idle machine, in µs. */
export const LATE_US = 2000;
const INTERVAL_US = 10_000;

export interface Lag {
  /** The fraction of the time that was lost to late timers. */
  share: number;
  /** The longest delay of a timer, in ms. */
  longestMs: number;
}

/** Starts measuring. Returns a function that stops, and returns the result. */
export function watchLag(time: Scheduler): () => Lag {
  const startUs = time.nowUs();
  let lostUs = 0;
  let longestUs = 0;
  let cancel: () => void;
  const scheduleProbe = () => {
    const dueUs = time.nowUs() + INTERVAL_US;
    cancel = time.schedule(dueUs, () => {
      const lateUs = time.nowUs() - dueUs;
      lostUs += Math.max(0, lateUs - LATE_US);
      longestUs = Math.max(longestUs, lateUs);
      scheduleProbe();
    });
  };
  scheduleProbe();
  return () => {
    cancel();
    const share = lostUs / Math.max(1, time.nowUs() - startUs);
    return { share, longestMs: Math.round(longestUs / 1000) };
  };
}
