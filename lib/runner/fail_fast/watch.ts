/** Checks the history of a running test, to learn when its failure is certain. */
import type { HistoryEntry } from "../../checkers/history.ts";
import type { TestWorkload } from "../../maelstrom/test_workload.ts";
import type { Scheduler } from "../../util/scheduler.ts";
import { isCertainFailure } from "../conclusion.ts";
import type { TestOptions } from "../options.ts";
import { CheckerThread } from "./checker_thread.ts";

/** The shortest time between two checks, in µs. */
const INTERVAL_US = 100_000;
/** After a check in real time, its thread rests this many times as long as it has worked. */
const REST = 10;
/** In virtual time, checks end after this part of the load. Later ones cost the most, and save the least. */
const CHECKED_SHARE = 0.75;

/** The parts of a running test that the checks read. */
export interface WatchedTest {
  time: Scheduler;
  workload: TestWorkload;
  history: readonly HistoryEntry[];
  /** Returns the number of messages so far. */
  messageCount(): number;
}

/** Decides at which times a test is checked, and where. */
interface Checker {
  hasProof(): boolean | Promise<boolean>;
  end?(): void;
}

/**
 * Calls `onCertain` once if the history proves a failure. Call this when the
 * load starts.
 *
 * @returns Ends the checks.
 */
export function watchForFailure(
  options: TestOptions,
  test: WatchedTest,
  onCertain: () => void,
): () => void {
  const { time, workload } = test;
  if (workload.checksOnlyFinalReads && options.availability !== 1) {
    return () => {};
  }
  // A played peer keeps its part of the record in this thread.
  const checker = options.pace || workload.peer
    ? inThisThread(options, test)
    : inOtherThread(options, test);
  let isOver = false;
  const check = async () => {
    const hasProof = await checker.hasProof();
    if (isOver) return;
    if (hasProof) onCertain();
    else cancel = time.schedule(time.nowUs() + INTERVAL_US, check);
  };
  let cancel = time.schedule(time.nowUs() + INTERVAL_US, check);
  return () => {
    isOver = true;
    cancel();
    checker.end?.();
  };
}

/**
 * A check reads the whole history, so it waits until enough messages have paid
 * for it. That bounds the cost of all checks without a real clock, so a seed
 * always stops at the same point.
 */
function inThisThread(
  { availability, timeLimitMs }: TestOptions,
  { time, workload, history, messageCount }: WatchedTest,
): Checker {
  const { checkCost = 1 } = workload;
  const lastUs = time.nowUs() + CHECKED_SHARE * timeLimitMs * 1000;
  let paid = 0;
  return {
    hasProof() {
      const isDue = messageCount() - paid >= checkCost * history.length;
      if (!isDue || time.nowUs() > lastUs) return false;
      paid = messageCount();
      return isCertainFailure(workload, history, availability);
    },
  };
}

/** In real time, a check in the test's own thread would delay its messages. */
function inOtherThread(
  options: TestOptions,
  { time, history }: WatchedTest,
): Checker {
  const thread = new CheckerThread(options, history);
  let restsUntilUs = 0;
  return {
    async hasProof() {
      if (time.nowUs() < restsUntilUs) return false;
      const { isCertain, ms } = await thread.check();
      restsUntilUs = time.nowUs() + REST * ms * 1000;
      return isCertain;
    },
    end: () => thread.end(),
  };
}
