/** Prints the failures in a watch's table that the user has probably just caused, without waiting for the other rows. */
import { sectionOf } from "../table/details.ts";
import { type EndedRow, hasEnded, type Row } from "../table/row.ts";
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
  function print(row: EndedRow | undefined): void {
    if (!row) return;
    row.isPrinted = true;
    console.log(`${sectionOf(row, gyre)}\n`);
  }

  const failedStarts = failedRows(rows).filter(({ verdict }) => verdict);
  print(failedStarts[0]);
  const unstarted = new Set<Row>(failedStarts);
  const mayBeNew = rows.filter((row) =>
    !unstarted.has(row) && !row.isPrinted && !round.failed.includes(row.id)
  );
  return () => {
    if (mayBeNew.some(({ isPrinted }) => isPrinted)) return;
    // The finding of a search is on the screen already.
    print(failedRows(mayBeNew).find(({ finding }) => !finding));
  };
}

function failedRows(rows: readonly Row[]): EndedRow[] {
  return rows.filter(hasEnded).filter(({ result: { ending } }) =>
    ending.grade === "invalid" || ending.grade === "failed"
  );
}
