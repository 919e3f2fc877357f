/** The results of several challenges with `--json`: a line of JSON for each row. */
import { runOf } from "../../tools/report/terminal/command_result.ts";
import { resultJson } from "../../tools/report/terminal/result_text.ts";
import type { Hider } from "../../testing/util/secrets.ts";
import type { CommonValues } from "../challenges/common_values.ts";
import { jsonOfPlainResult } from "../challenges/json_without_run.ts";
import { formatJson } from "../challenges/shared_output.ts";
import { type EndedRow, endingOfTest, hasEnded, type Row } from "./row.ts";
import { createTableHider, shareRow } from "./shared_rows.ts";

/** Returns a function that prints the rows that have ended since its last call, in the table's order. */
export function createJsonPrinter(
  rows: readonly Row[],
  values: CommonValues,
): () => void {
  const hider = createTableHider(values, rows);
  let printed = 0;
  return () => {
    for (const row of rows.slice(printed)) {
      if (!hasEnded(row)) return;
      console.log(formatRowAsJson(row, hider));
      printed++;
    }
  };
}

/** Returns the JSON of a row's run, with the fields that all rows have. */
export function formatRowAsJson(row: EndedRow, hider?: Hider): string {
  const { id, program, stated, result, unconfirmed, candidates } = shareRow(
    row,
    hider,
  );
  const { grade, reservations } = endingOfTest(row);
  const outcome = resultJson(result) ?? {
    ...jsonOfPlainResult(result),
    verdict: row.untestedReason ?? "unknown",
    candidates,
  };
  const unconfirmedRun = unconfirmed ? runOf(unconfirmed) : undefined;
  return formatJson({
    challenge: { id },
    program,
    stated,
    passed: grade === "valid",
    ...outcome,
    reservations,
    unconfirmed: unconfirmedRun?.stored?.directory,
  }, hider);
}
