/** Prints the failures in a watch's table that the user has probably just caused, without waiting for the other rows. */
import { type EndedRow, type Row, sectionOf } from "../table/table.ts";
import type { Round } from "./round.ts";

/**
 * Prints the first row whose program can't be built or started. Returns a
 * function that prints the first new failure of a test, once there is one.
 */
export function failurePrinter(
  rows: readonly Row[],
  round: Round,
  gyre: string | undefined,
): () => void {
  const print = (row: Row) => {
    row.isPrinted = true;
    console.log(`${sectionOf(row as EndedRow, gyre)}\n`);
  };
  const hasFailed = ({ result }: Row) =>
    result?.ending.grade === "invalid" || result?.ending.grade === "failed";
  const unstarted = rows.filter((row) => row.verdict && hasFailed(row));
  unstarted.slice(0, 1).forEach(print);
  const others = rows.filter((row) =>
    !unstarted.includes(row) && !row.isPrinted && !round.failed.includes(row.id)
  );
  return () => {
    if (others.some(({ isPrinted }) => isPrinted)) return;
    others.filter((row) => hasFailed(row) && !row.finding).slice(0, 1).forEach(
      print,
    );
  };
}
