/** The labels of a table's rows. A label has the row's challenge and its program. */
import { alignColumns } from "../../tools/util/columns.ts";
import { describeProgram } from "../picking/words.ts";
import type { Row } from "./row.ts";

/** A long path may take this share of the width, so that it leaves room for the result. */
const MAX_PROGRAM_SHARE = 0.6;
/** The width of the column with the challenges' ids. */
const ID_WIDTH = 4;

/** Returns each row with the start of its line: its challenge and its program, in columns. */
export function withLabels<R extends Row>(
  rows: readonly R[],
  columns = Infinity,
): { row: R; label: string }[] {
  const maxWidth = Math.floor(columns * MAX_PROGRAM_SHARE);
  const cells = rows.map((row) => {
    if (row.program === undefined) return [`${row.id}  `];
    return [row.id, `${cutToWidth(describeProgram(row), maxWidth)}   `];
  });
  const layout = { gap: "", widths: [ID_WIDTH], keepsPadding: true };
  const labels = alignColumns(cells, layout);
  return rows.map((row, index) => ({ row, label: labels[index] ?? row.id }));
}

/** Cuts a long text, and ends it with an ellipsis. The ellipsis counts towards the width. */
export function cutToWidth(text: string, width: number): string {
  if (text.length <= width) return text;
  return `${text.slice(0, Math.max(0, width - 1))}…`;
}

/** Merges neighbouring rows that have no program into one, with an id such as "3d, 3e". */
export function mergeEmptyRows<R extends Row>(rows: readonly R[]): R[] {
  const merged: R[] = [];
  for (const row of rows) {
    const last = merged.at(-1);
    const isAlike = row.untestedReason === "no-program" &&
      last?.untestedReason === row.untestedReason &&
      last.isOptional === row.isOptional;
    if (isAlike) {
      merged[merged.length - 1] = { ...row, id: `${last.id}, ${row.id}` };
    } else {
      merged.push(row);
    }
  }
  return merged;
}
