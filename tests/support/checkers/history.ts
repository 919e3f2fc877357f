/** Short notation for histories. */
import type { HistoryEntry } from "../../../lib/testing/checkers/history.ts";

/** An operation, and the fields that differ from a success at n0. */
export type Step = Pick<HistoryEntry, "f"> & Partial<HistoryEntry>;

/** Returns a history of operations that take 1 ms each, and start every 2 ms. */
export function historyOf(steps: readonly Step[]): HistoryEntry[] {
  return steps.map((step, index) => ({
    index,
    process: "c1.0",
    node: "n0",
    invokedAt: 2 * index,
    completedAt: step.status === "info" ? Infinity : 2 * index + 1,
    status: "ok",
    final: false,
    incarnation: 1,
    ...step,
  }));
}
