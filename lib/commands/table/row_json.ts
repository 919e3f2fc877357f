/** The results of several challenges with `--json`: a line of JSON for each row. */
import { runOf } from "../../tools/report/terminal/command_result.ts";
import { resultJson } from "../../tools/report/terminal/result_text.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { jsonOfPlainResult } from "../challenges/json_without_run.ts";
import { type EndedRow, endingOfTest, hasEnded, type Row } from "./row.ts";

/** Returns a function that prints the rows that have ended since its last call, in the table's order. */
export function createJsonPrinter(rows: readonly Row[]): () => void {
  let printed = 0;
  return () => {
    for (const row of rows.slice(printed)) {
      if (!hasEnded(row)) return;
      console.log(formatRowAsJson(row));
      printed++;
    }
  };
}

/** Returns the JSON of a row's run, with the fields that all rows have. */
export function formatRowAsJson(row: EndedRow): string {
  const { id, program, result, unconfirmed, candidates } = row;
  const { grade, reservations } = endingOfTest(row);
  const outcome = resultJson(result) ?? {
    ...jsonOfPlainResult(result),
    verdict: row.untestedReason ?? "unknown",
    candidates,
  };
  const unconfirmedRun = unconfirmed ? runOf(unconfirmed) : undefined;
  return stringifyExact({
    challenge: { id },
    program,
    stated: row.stated,
    passed: grade === "valid",
    ...outcome,
    reservations,
    unconfirmed: unconfirmedRun?.stored?.directory,
  });
}
