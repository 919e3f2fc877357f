/** Runs the short searches for the rows of a watch's table, and reports the rows' results to the watch. */
import type { Searched, Task } from "../../challenges/command.ts";
import { endingOfTest, type Row } from "../../table/row.ts";
import { record, recordResult, type Round } from "./round.ts";

/**
 * Searches for failures, row by row. It stops at the first failure that it finds, because
 * a second one would push it off the screen. It sets that row's `finding`, and updates `tasks`.
 */
export async function searchRows<Options>(
  rows: readonly Row[],
  tasks: Map<Row, Task<Options>>,
  signal: AbortSignal,
  search: (task: Task<Options>) => Promise<Searched<Options>> | undefined,
): Promise<void> {
  for (const row of rows) {
    if (signal.aborted || rows.some(({ finding }) => finding)) return;
    const task = tasks.get(row);
    if (task === undefined) continue;
    const searched = await search(task);
    if (searched === undefined) continue;
    tasks.set(row, searched.task);
    row.finding = searched.finding;
  }
}

/** Records the rows that have ended. Recording one twice does no harm. */
export function recordRows(
  round: Round | undefined,
  rows: readonly Row[],
): void {
  for (const row of rows) {
    const { id: name, result, untestedReason, isOptional } = row;
    if (result === undefined || isOptional) continue;
    if (untestedReason === undefined) {
      const ending = endingOfTest({ ...row, result });
      recordResult(round, "test", name, { ...result, ending });
    } else { // no test has run, for example because the program doesn't build
      record(round, { kind: "result", step: "test", name, ending: undefined });
    }
  }
}
