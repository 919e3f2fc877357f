/**
 * Checks a growing history in a worker thread, so that the test's messages
 * don't wait.
 */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { startThread } from "../../process/worker_thread.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { moduleUrl } from "../../util/installation.ts";
import { isOpen } from "../load.ts";
import type { TestOptions } from "../options.ts";

/**
 * A new or changed operation. Its result is text, as a structured clone would
 * lose numbers such as `1.0`.
 */
interface Change {
  position: number;
  entry: HistoryEntry;
  resultJson: string | undefined;
}

/**
 * A message to the thread. The thread answers only if the failure is certain.
 */
export interface Update {
  options: TestOptions;
  changes: Change[];
}

/** Decides whether a growing history already proves a failure. */
export interface Checker {
  /**
   * Gives the checker the new operations, and returns whether a failure is
   * certain so far. Call this regularly.
   */
  poll(): boolean;
  end?(): void;
}

/**
 * Starts a thread that checks a history. The thread works in the background, so
 * a poll returns the result of an earlier poll's data.
 */
export function startCheckerThread(
  options: TestOptions,
  history: readonly HistoryEntry[],
): Checker {
  let isCertain = false;
  const thread = startThread<true>(
    moduleUrl("tools/runner/fail_fast/worker"),
    () => isCertain = true,
    // If the thread fails, the test runs to its end, where the same checks
    // follow.
    () => {},
  );
  const takeChanges = trackChanges(history);
  return {
    poll() {
      thread.postMessage({ options, changes: takeChanges() } satisfies Update);
      return isCertain;
    },
    end: () => thread.terminate(),
  };
}

/**
 * Returns a function that lists the operations that have started or ended since
 * its last call.
 */
export function trackChanges(history: readonly HistoryEntry[]): () => Change[] {
  let copiedCount = 0;
  /** The operations that had not ended when they were last copied. */
  let open: { position: number; entry: HistoryEntry }[] = [];
  return () => {
    const ended = open.filter(({ entry }) => !isOpen(entry));
    const added = history.slice(copiedCount)
      .map((entry, i) => ({ position: copiedCount + i, entry }));
    copiedCount = history.length;
    open = [...open, ...added].filter(({ entry }) => isOpen(entry));
    return [...ended, ...added].map(({ position, entry }) =>
      toChange(position, entry)
    );
  };
}

function toChange(
  position: number,
  { result, ...entry }: HistoryEntry,
): Change {
  const resultJson = result === undefined ? undefined : stringifyExact(result);
  return { position, entry, resultJson };
}
