/**
 * Decides how many of a problem's operations a failure shows. A contradiction is
 * a problem that its operations show only together: without one of them, the
 * others may be legal.
 */
import type { Facts } from "../../testing/checkers/facts.ts";

/** The largest number of operations that are shown for most problems. */
const MAX_FAILED = 3;
/** The largest number of operations that are shown for a contradiction. */
const MAX_CONTRADICTING = 16;

/** Whether no order explains a problem's operations. */
export function isContradiction({ kind }: Facts): boolean {
  return kind === "not-linearizable" || kind === "cycle";
}

/** Returns the indices of the operations to examine and to show. */
export function selectFailed(problem: Facts): number[] {
  const limit = isContradiction(problem) ? MAX_CONTRADICTING : MAX_FAILED;
  return problem.operations?.slice(0, limit) ?? [];
}

/** Counts the operations of a contradiction that a timeline has no room for. */
export function countUnshown(problem: Facts): number {
  if (!isContradiction(problem)) return 0;
  return (problem.operations?.length ?? 0) - selectFailed(problem).length;
}
