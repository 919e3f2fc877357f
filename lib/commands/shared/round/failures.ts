/** Prints the failures in a watch's table that the user has probably just caused, without waiting for the other rows. */
import { isFailingGrade } from "../../../tools/diagnosis/analysis/ending.ts";
import { formatRowSection } from "../../table/details.ts";
import { type EndedRow, hasEnded, type Row } from "../../table/row.ts";
import type { Round } from "./round.ts";

/**
 * Prints the first row whose program can't be built or started. Returns a
 * function that prints the first new failure of a test, once there is one.
 */
export function startPrintingFailures(
  rows: readonly Row[],
  round: Round,
  gyre: string | undefined,
): () => void {
  function print(row: EndedRow | undefined): void {
    if (!row) return;
    row.isPrinted = true;
    console.log(`${formatRowSection(row, gyre)}\n`);
  }

  const failedStarts = failedRows(rows).filter(({ untestedReason }) =>
    untestedReason
  );
  print(failedStarts[0]);
  const unstarted = new Set<Row>(failedStarts);
  const mayBeNew = rows.filter((row) =>
    !unstarted.has(row) && !row.isPrinted && !round.failed.includes(row.id)
  );
  return () => {
    const hasPrintedOne = mayBeNew.some(({ isPrinted }) => isPrinted);
    if (hasPrintedOne) return;
    // The finding of a search is on the screen already.
    print(failedRows(mayBeNew).find(({ finding }) => !finding));
  };
}

function failedRows(rows: readonly Row[]): EndedRow[] {
  return rows.filter(hasEnded).filter(({ result: { ending } }) =>
    isFailingGrade(ending.grade)
  );
}
