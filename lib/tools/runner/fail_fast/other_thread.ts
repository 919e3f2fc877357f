/** Checks a growing history in a worker thread, so that the test's messages don't wait. */
import type { HistoryEntry } from "../../../testing/checkers/history.ts";
import { startThread } from "../../process/worker_thread.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { moduleUrl } from "../../../util/installation.ts";
import { isOpen } from "../load.ts";
import type { TestOptions } from "../options.ts";

/** A new or changed operation. Its result is text, as a structured clone would lose numbers such as `1.0`. */
interface Change {
  position: number;
  entry: HistoryEntry;
  result: string | undefined;
}

/** A message to the thread. It answers only if the failure is certain. */
export interface Update {
  options: TestOptions;
  changes: Change[];
}

export interface Checker {
  /** Returns whether the failure is known to be certain. Call it regularly. */
  hasProof(): boolean;
  end?(): void;
}

export function inOtherThread(
  options: TestOptions,
  history: readonly HistoryEntry[],
): Checker {
  let isCertain = false;
  const thread = startThread<true>(
    moduleUrl("tools/runner/fail_fast/worker"),
    () => isCertain = true,
    () => {}, // the test then runs to its end, where the same checks follow
  );
  /** The number of operations that the thread has. */
  let copied = 0;
  /** The positions of those that had not ended when they were copied. */
  let open: number[] = [];
  return {
    hasProof() {
      const positions = open.filter((position) => !isOpen(history[position]!));
      open = open.filter((position) => isOpen(history[position]!));
      for (; copied < history.length; copied++) {
        positions.push(copied);
        if (isOpen(history[copied]!)) open.push(copied);
      }
      const changes = positions.map((position): Change => {
        const { result, ...entry } = history[position]!;
        const text = result === undefined ? undefined : stringifyExact(result);
        return { position, entry, result: text };
      });
      thread.postMessage({ options, changes } satisfies Update);
      return isCertain;
    },
    end: () => thread.terminate(),
  };
}
