/**
 * Checks the history of a running test, to learn when its failure is certain.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import type { Workload } from "../../../testing/maelstrom/workload.ts";
import type { TestTime } from "../../process/machine.ts";
import { isCertainFailure } from "../conclusion.ts";
import type { Rejection } from "../network.ts";
import type { TestOptions } from "../options.ts";
import { findAlwaysMalformed } from "./malformed.ts";
import { type Checker, startCheckerThread } from "./other_thread.ts";

/** The shortest time between two checks, in ms. */
const INTERVAL_MS = 100;
/**
 * Checks in this thread end after this fraction of the load's duration. Later
 * checks would cost the most, and save the least time.
 */
const CHECKED_SHARE = 0.75;

/** The parts of a running test that the checks read. */
export interface RunningTest {
  time: TestTime;
  workload: Workload;
  history: readonly HistoryEntry[];
  rejections: readonly Rejection[];
  /** Returns the number of messages so far. */
  messageCount(): number;
}

/** The repeated checks of one test. */
export interface EarlyChecks {
  /** Starts the checks, and resolves when the test may stop. */
  untilCertain(): Promise<void>;
  /** Releases the checker's thread, if it has one. */
  end(): void;
}

/**
 * Prepares the checks, or returns `undefined` if the test can't fail early.
 * Call this before the set-up, because starting a thread would delay the first
 * requests.
 */
export function createEarlyChecks(
  options: TestOptions,
  test: RunningTest,
): EarlyChecks | undefined {
  const { time, workload, history, rejections } = test;
  const checker = chooseChecker(options, test);
  if (!checker && !options.stopsIfMalformed) return undefined;
  const mayStop = (): boolean => {
    if (checker?.poll()) return true;
    if (!options.stopsIfMalformed) return false;
    return findAlwaysMalformed(workload, history, rejections) !== undefined;
  };
  return {
    async untilCertain() {
      do await time.sleep(INTERVAL_MS); while (!mayStop());
    },
    end: () => checker?.end?.(),
  };
}

/** Returns `undefined` if no start of the history could prove a failure. */
function chooseChecker(
  options: TestOptions,
  test: RunningTest,
): Checker | undefined {
  const { workload, history } = test;
  if (workload.needsWholeHistory) {
    // Only the demand for total availability can fail early, and its check is cheap.
    const mayFail = options.availability === 1;
    return mayFail ? createLocalChecker(options, test) : undefined;
  }
  // In real time, checks need another thread, or they would delay messages. But
  // a peer that the workload simulates keeps its records in this thread.
  const isVirtual = options.pace !== undefined;
  return isVirtual || workload.peer
    ? createLocalChecker(options, test)
    : startCheckerThread(options, history);
}

/**
 * Creates a checker that runs in this thread. A check reads the whole history,
 * so it runs only after a number of new messages in proportion to the history's
 * length. That bounds the cost without a real clock, so a seed always stops at
 * the same point.
 */
function createLocalChecker(
  { availability, timeLimitMs }: TestOptions,
  { time, workload, history, messageCount }: RunningTest,
): Checker {
  const { checkCost = 1 } = workload;
  let messagesAtLastCheck = 0;
  return {
    poll() {
      const newMessages = messageCount() - messagesAtLastCheck;
      if (newMessages < checkCost * history.length) return false;
      const loadStartMs = history[0]?.invokedAt ?? 0;
      const elapsedMs = time.nowUs() / 1000 - loadStartMs;
      if (elapsedMs > CHECKED_SHARE * timeLimitMs) return false;
      messagesAtLastCheck = messageCount();
      return isCertainFailure(workload, history, availability);
    },
  };
}
