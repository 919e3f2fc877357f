/** The details below a table: a section for each row that has more to say than its line. */
import {
  isUnchecked,
  statementLines,
} from "../../tools/diagnosis/words/note.ts";
import { groupBy } from "../../util/group_by.ts";
import { joinWithAnd } from "../../util/join_with_and.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import {
  type EndedRow,
  hasValidTest,
  outcomeOfRow,
  type RowOutcome,
  summaryOfRow,
} from "./row.ts";
import { linesAfterPass } from "../suggestions/next_steps.ts";
import { describeRow } from "./row_details.ts";
import { withLabels } from "./row_labels.ts";

/** The sections follow the outcomes of their rows in this order. */
const SECTION_ORDER: readonly RowOutcome[] = ["failed", "open", "passed"];

export interface DetailsLayout {
  /** The shell command that starts Gyre. */
  gyre?: string | undefined;
  /** The width of the terminal. */
  columns?: number | undefined;
  /** Stores all details, and returns the command that prints them. If there is no such command, all details are printed below the table. */
  storeDetails?: (() => string | undefined) | undefined;
}

export interface Details {
  lines: string[];
  /** Whether the lines are abridged. If they leave anything out, they end with the command that prints it. */
  isShort: boolean;
}

/** The details of one or more rows. */
interface Section {
  text: string;
  rows: Readonly<NonEmpty<EndedRow>>;
}

/**
 * Returns the details of the failed rows, and then the notes of the rows that passed.
 * With `storeDetails`, it returns only the first failure, and stores the rest.
 */
export function tableDetails(
  rows: readonly EndedRow[],
  { gyre, columns = Infinity, storeDetails }: DetailsLayout,
): Details {
  const sections = createSections(rows, gyre);
  const complete = { lines: sections.map(formatSection), isShort: false };
  if (storeDetails === undefined) return complete;

  const shown = chooseSections(sections);
  const abridged = findAbridgedRows(rows, shown, gyre, columns);
  const lines = shown.map(formatSection);
  if (abridged.length === 0) return { lines, isShort: true };

  const command = storeDetails();
  if (command === undefined) return complete;
  return {
    lines: [...lines, "", ...closingLines(abridged, command, gyre)],
    isShort: true,
  };
}

/** Returns the rows whose summary or details don't appear in full, if only the sections `shown` are printed. */
function findAbridgedRows(
  rows: readonly EndedRow[],
  shown: readonly Section[],
  gyre: string | undefined,
  columns: number,
): EndedRow[] {
  const shownRows = shown.flatMap((section) => section.rows);
  return withLabels(rows, columns).filter(({ row, label }) => {
    if (row.isPrinted || shownRows.includes(row)) return false;
    const isCut = label.length + summaryOfRow(row).length > columns;
    return isCut || describeRow(row, gyre).length > 0;
  }).map(({ row }) => row);
}

/** Returns the details of one row, below its id. */
export function formatRowSection(
  row: EndedRow,
  gyre: string | undefined,
): string {
  return formatSection({
    text: describeRow(row, gyre).join("\n"),
    rows: [row],
  });
}

/** Rows with equal details, such as a compiler's errors, share a section. */
function createSections(
  rows: readonly EndedRow[],
  gyre: string | undefined,
): Section[] {
  const rank = (row: EndedRow) => SECTION_ORDER.indexOf(outcomeOfRow(row));
  const ordered = rows.filter(({ isPrinted }) => !isPrinted)
    .sort((a, b) => rank(a) - rank(b));
  const byText = groupBy(ordered, (row) => describeRow(row, gyre).join("\n"));
  byText.delete("");
  return [...byText].map(([text, group]) => ({ text, rows: group }));
}

/**
 * Keeps the first section that is not about a pass. It also keeps the sections that
 * only name a command such as `npm install`, because they are short.
 */
function chooseSections(sections: readonly Section[]): Section[] {
  const first = sections.find(({ rows }) => !hasValidTest(rows[0]));
  return sections.filter((section) =>
    section === first || awaitsSetUp(section.rows[0])
  );
}

/** Whether a row's program can start only after the user has run a command. */
function awaitsSetUp({ untestedReason, result }: EndedRow): boolean {
  return untestedReason === "not-started" && result.ending.grade === "unknown";
}

function formatSection({ text, rows }: Section): string {
  const ids = rows.map(({ id }) => id).join(", ");
  return `\n== ${ids}\n${text}`;
}

/** Returns the last lines of abridged details: what the passes did not check, and the command that prints the rest. */
function closingLines(
  abridged: readonly EndedRow[],
  command: string,
  gyre: string | undefined,
): string[] {
  const ids = abridged.filter((row) => !hasValidTest(row)).map(({ id }) => id);
  const subject = ids.length > 0
    ? `the details of ${joinWithAnd(ids)}`
    : "the notes on the rows that passed";
  return [
    ...uncheckedLines(abridged.filter(hasValidTest), gyre),
    `For ${subject}: ${command}`,
  ];
}

/**
 * Repeats the note about the things that a passing test did not check, with the
 * commands that check them. It takes the last row, whose challenge is the hardest. The
 * note starts with the row's id, unless all rows have the same one.
 */
function uncheckedLines(
  passed: readonly EndedRow[],
  gyre: string | undefined,
): string[] {
  const uncheckedBy = ({ result }: EndedRow) =>
    statementLines(result.lines.filter(isUnchecked)).join();
  const last = passed.findLast((row) => uncheckedBy(row) !== "");
  if (last === undefined) return [];
  const text = uncheckedBy(last);
  const isCommon = passed.every((row) => uncheckedBy(row) === text);
  const note = isCommon ? text : `${last.id}: ${text}`;
  return [note, ...linesAfterPass(last.result, gyre)];
}
