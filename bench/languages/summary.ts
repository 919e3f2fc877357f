// deno-lint-ignore-file no-import-prefix -- not in deno.json, so that only the benchmarks download them
/** Gathers the cells of all columns into one table. */
import { markdownTable } from "npm:markdown-table@3.1.0";
import { median } from "npm:simple-statistics@8.0.1";
import type { Sample } from "../harness.ts";
import { format } from "../report.ts";
import { FLOOR_PER_SEED, PER_SEED, RATIO } from "./columns.ts";

/** One round of one cell. */
export interface Cell {
  row: string;
  column: string;
  sample: Sample;
}

/** Formats the median ratio of each cell, and the time per seed, as a Markdown table. */
export function summarize(cells: readonly Cell[]): string {
  const rows = [...new Set(cells.map(({ row }) => row))];
  const columns = [...new Set(cells.map(({ column }) => column))];
  const perSeed = columns.includes("sim") ? [PER_SEED, FLOOR_PER_SEED] : [];

  function figure(row: string, column: string, key: string): string {
    const values = cells
      .filter((cell) => cell.row === row && cell.column === column)
      .flatMap(({ sample }) => sample[key] ?? []);
    return values.length === 0 ? "–" : format(median(values));
  }

  const headings = [...columns, ...perSeed];
  return markdownTable([
    ["", ...headings],
    ...rows.map((row) => [
      row,
      ...columns.map((column) => figure(row, column, RATIO)),
      ...perSeed.map((key) => figure(row, "sim", key)),
    ]),
  ], { align: ["l", ...headings.map(() => "r")] });
}
