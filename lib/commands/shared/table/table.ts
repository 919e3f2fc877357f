/** The results of several challenges: a table, or a line of JSON for each. */
import { isReservedPass } from "../../../tools/diagnosis/analysis/ending.ts";
import { reservedPassesText } from "../../../tools/diagnosis/words/ending_words.ts";
import { plainText } from "../../../tools/diagnosis/words/event_words.ts";
import { runOf } from "../../../tools/report/terminal/command_result.ts";
import {
  resultJson,
  resultText,
} from "../../../tools/report/terminal/result_text.ts";
import {
  type Paint,
  PLAIN,
} from "../../../tools/report/terminal/verdict_colour.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { groupBy } from "../../../util/group_by.ts";
import { plural } from "../../../util/plural.ts";
import { type DetailsLayout, tableDetails } from "./details.ts";
import {
  type EndedRow,
  endingOfRow,
  endingOfTest,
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
const TOTALS = [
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
  const text = notes.length > 0
    ? [...details.lines, "", ...notes]
    : details.lines;
  // Shorten rows only if the details name a command that prints the full results.
  const width = details.isShort ? columns : Infinity;
  if (!isTerminal) {
    return [...rowLines(rows, width, paint), ...untestedLines(rows), ...text];
  }
  const table = rowLines(mergeEmptyRows(rows), width, paint);
  return [...text, "", ...table, totalsLine(rows)];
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
  const counts = TOTALS.flatMap((total) => {
    const group = groups.get(total);
    if (group === undefined) return [];
    if (total !== "reserved") return `${group.length} ${total}`;
    return reservedPassesText(
      group.map((row) => ({ name: row.id, ending: endingOfRow(row) })),
    );
  });
  return `${plural(rows.length, "challenge")}: ${counts.join(", ")}.`;
}

function groupOf(row: EndedRow): typeof TOTALS[number] {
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

/** Returns the JSON of a row's run, with the fields that all rows have. */
export function formatRowAsJson(row: EndedRow): string {
  const { id, program, result, unconfirmed, candidates } = row;
  const { grade, reservations } = endingOfTest(row);
  const errorLines = result.kind === "error" ? result.error.split("\n") : [];
  const outcome = resultJson(result) ?? {
    verdict: row.untestedReason ?? "unknown",
    candidates,
    text: [result.summary, ...resultText(result), ...errorLines],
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
