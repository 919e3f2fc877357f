/** Lays out the results of several challenges as a table. */
import { isReservedPass } from "../../tools/diagnosis/analysis/ending.ts";
import { reservedPassesText } from "../../tools/diagnosis/words/ending_words.ts";
import { plainText } from "../../tools/util/plain_text.ts";
import {
  type Paint,
  PLAIN,
} from "../../tools/report/terminal/verdict_colour.ts";
import { groupBy } from "../../util/group_by.ts";
import { plural } from "../../util/plural.ts";
import { type DetailsLayout, tableDetails } from "./details.ts";
import {
  type EndedRow,
  endingOfRow,
  outcomeOfRow,
  type Row,
  shadeOfRow,
  summaryOfRow,
} from "./row.ts";
import { cutToWidth, mergeEmptyRows, withLabels } from "./row_labels.ts";

/** The options of {@linkcode tableLines}. */
export interface TableLayout extends DetailsLayout {
  paint?: Paint;
  /** Further lines, which follow the details. */
  notes?: readonly string[];
  /**
   * Whether the output goes to a terminal. The table then comes last, so that it stays on
   * the screen. It also merges the rows without a program, and ends with the totals.
   */
  isTerminal?: boolean | undefined;
}

/** The groups that the line of totals counts, in its order. A "reserved" pass comes with a warning. */
const GROUPS = [
  "passed",
  "reserved",
  "failed",
  "without a verdict",
  "not tested",
] as const;

/** Returns the table, and the details of its rows. */
export function tableLines(
  rows: readonly EndedRow[],
  layout: TableLayout = {},
): string[] {
  const { notes = [], paint = PLAIN, columns = Infinity, isTerminal } = layout;
  const details = tableDetails(rows, layout);
  const prose = notes.length > 0
    ? [...details.lines, "", ...notes]
    : details.lines;
  // Shorten rows only if the details name a command that prints the full results.
  const width = details.isShort ? columns : Infinity;
  if (!isTerminal) {
    return [...rowLines(rows, width, paint), ...untestedLines(rows), ...prose];
  }
  const table = rowLines(mergeEmptyRows(rows), width, paint);
  return [...prose, "", ...table, totalsLine(rows)];
}

function rowLines(
  rows: readonly EndedRow[],
  width: number,
  paint: Paint,
): string[] {
  return withLabels(rows, width).map(({ row, label }) => {
    const summary = cutToWidth(
      plainText(summaryOfRow(row)),
      width - label.length,
    );
    return label + (row.isOptional ? summary : paint(summary, shadeOfRow(row)));
  });
}

function totalsLine(rows: readonly EndedRow[]): string {
  const groups = groupBy(rows, groupOf);
  const counts = GROUPS.flatMap((name) => {
    const group = groups.get(name);
    if (group === undefined) return [];
    if (name !== "reserved") return `${group.length} ${name}`;
    return reservedPassesText(
      group.map((row) => ({ name: row.id, ending: endingOfRow(row) })),
    );
  });
  return `${plural(rows.length, "challenge")}: ${counts.join(", ")}.`;
}

function groupOf(row: EndedRow): typeof GROUPS[number] {
  if (isReservedPass(endingOfRow(row))) return "reserved";
  const outcome = outcomeOfRow(row);
  if (outcome !== "open") return outcome;
  return row.untestedReason === undefined ? "without a verdict" : "not tested";
}

function untestedLines(rows: readonly Row[]): string[] {
  const count =
    rows.filter(({ untestedReason }) => untestedReason !== undefined).length;
  if (count === 0) return [];
  const verb = count === 1 ? "was" : "were";
  return [
    "",
    `${count} of ${plural(rows.length, "challenge")} ${verb} not tested.`,
  ];
}
