/** Aligns text in columns, for tables in the terminal. */
import { memoized } from "../../util/memoized.ts";

export interface ColumnLayout {
  /** The text before each line (default: none). */
  indent?: string;
  /** The text between two columns (default: two spaces). */
  gap?: string;
  /**
   * Fixed widths, by column. A longer cell shifts only the rest of its own row.
   * A column without a fixed width is as wide as its longest cell.
   */
  widths?: readonly (number | undefined)[];
  /** Whether all columns but the first are right-aligned, as numbers are. */
  alignsRight?: boolean;
  /** Whether lines keep their trailing spaces, so that text can be appended. */
  keepsPadding?: boolean;
}

type Rows = readonly (readonly string[])[];

/** Returns one line for each row. Rows may have different numbers of cells. */
export function alignColumns(rows: Rows, layout: ColumnLayout = {}): string[] {
  const { indent = "", gap = "  ", widths, alignsRight, keepsPadding } = layout;
  const measure = memoized((column: number) => measureColumn(rows, column));
  function pad(cell: string, column: number): string {
    const width = widths?.[column] ?? measure(column);
    const isRightAligned = alignsRight && column > 0;
    return isRightAligned ? cell.padStart(width) : cell.padEnd(width);
  }
  const lines = rows.map((row) => indent + row.map(pad).join(gap));
  return keepsPadding ? lines : lines.map((line) => line.trimEnd());
}

/** Returns the length of a column's longest cell. */
function measureColumn(rows: Rows, column: number): number {
  let width = 0;
  for (const row of rows) width = Math.max(width, row[column]?.length ?? 0);
  return width;
}

/** Aligns rows and indents them by two spaces, for display below a heading. */
export function indentedTable(rows: Rows): string[] {
  return alignColumns(rows, { indent: "  " });
}
