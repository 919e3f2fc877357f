/**
 * Decides how many of a problem's operations a failure shows. A contradiction is
 * a problem that its operations show only together: without one of them, the
 * others may be legal.
 */
import type { Facts } from "../../testing/checkers/facts.ts";
import { traitsOf } from "../../testing/checkers/traits.ts";
import type { MessageTable } from "../../testing/causes/messages/table.ts";
import { hasOwnData } from "./own_data.ts";

/** The largest number of operations that are shown for most problems. */
const MAX_FAILED = 3;
/** The largest number of operations that are shown if all of them may matter. */
const MAX_CONTRADICTING = 16;

/** Whether all of a problem's operations may matter. A user's check names them in any order. */
export function needsAllOperations(
  problem: Facts,
  table: MessageTable,
): boolean {
  return traitsOf(problem).isContradiction || hasOwnData({ table });
}

/** Returns the indices of the operations to examine and to show. */
export function selectFailed(problem: Facts, table: MessageTable): number[] {
  const limit = needsAllOperations(problem, table)
    ? MAX_CONTRADICTING
    : MAX_FAILED;
  return [...new Set(problem.operations)].slice(0, limit);
}

/** Counts the operations that may matter, but that a timeline has no room for. */
export function countUnshown(problem: Facts, table: MessageTable): number {
  if (!needsAllOperations(problem, table)) return 0;
  return new Set(problem.operations).size - selectFailed(problem, table).length;
}
