/** Prepares the rows of a table for the outputs that people share: `--json` and the stored table. */
import { withoutValues } from "../../tools/report/secrets/env_file.ts";
import { shareResult } from "../../tools/report/secrets/shared_result.ts";
import type { Hider } from "../../testing/util/secrets.ts";
import type { CommonValues } from "../challenges/common_values.ts";
import { createCommandHider } from "../challenges/shared_output.ts";
import type { EndedRow, Row } from "./row.ts";

/** Returns a hider for the variables of all rows. */
export function createTableHider(
  values: CommonValues,
  rows: readonly Row[],
): Hider | undefined {
  const sets = rows.map(({ program, stated, saved }) => ({
    program,
    env: (stated ?? saved)?.env,
  }));
  return createCommandHider(values, sets);
}

/** Returns a row whose label, commands and timeline have no secrets. */
export function shareRow(row: EndedRow, hider: Hider | undefined): EndedRow {
  const { stated, saved, result, sameErrorAs } = row;
  return {
    ...row,
    stated: stated && withoutValues(stated),
    saved: saved && withoutValues(saved),
    result: shareResult(result, hider),
    sameErrorAs: sameErrorAs && shareRow(sameErrorAs, hider),
  };
}
