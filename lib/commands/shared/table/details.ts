/** The details below a table: a section for each row that has more to say than its line. */
import {
  isUnchecked,
  statementLines,
} from "../../../tools/diagnosis/words/note.ts";
import {
  type CommandResult,
  runOf,
} from "../../../tools/report/terminal/command_result.ts";
import {
  detailsLines,
  filesLines,
  nextStepLines,
} from "../../../tools/report/terminal/details.ts";
import { resultText } from "../../../tools/report/terminal/result_text.ts";
import { groupBy } from "../../../util/group_by.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import type { NonEmpty } from "../../../util/non_empty.ts";
import { plural } from "../../../util/plural.ts";
import {
  type EndedRow,
  outcomeOfRow,
  sameCrashAs,
  summarize,
  summaryOfRow,
  withLabels,
} from "./row.ts";

/** The number of lines that longer details keep at their start and at their end. */
const KEPT_LINES = { first: 6, last: 10 };
/** Leaving out fewer lines than this is not worth the line that says so. */
const MIN_OMITTED_LINES = 3;
/** The sections follow the outcomes of their rows in this order. An "open" row has no verdict. */
const SECTION_ORDER = ["failed", "open", "passed"];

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
  const hidden = findAbridgedRows(rows, shown, gyre, columns);
  const lines = shown.map((section) =>
    formatSection({ ...section, text: omitMiddle(section.text) })
  );
  if (hidden.length === 0) return { lines, isShort: true };

  const command = storeDetails();
  if (command === undefined) return complete;
  return {
    lines: [...lines, "", ...closingLines(hidden, command)],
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
  const shownInFull = shown.filter(({ text }) => omitMiddle(text) === text)
    .flatMap((section) => section.rows);
  return withLabels(rows, columns).filter(({ row, label }) => {
    if (row.isPrinted || shownInFull.includes(row)) return false;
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
  const first = sections.find(({ rows }) => !hasPassed(rows[0]));
  return sections.filter((section) =>
    section === first || needsCommand(section.rows[0])
  );
}

function hasPassed({ result }: EndedRow): boolean {
  return result.ending.grade === "valid";
}

function needsCommand({ untestedReason, result }: EndedRow): boolean {
  return untestedReason === "not-started" && result.ending.grade === "unknown";
}

function formatSection({ text, rows }: Section): string {
  const ids = rows.map(({ id }) => id).join(", ");
  return `\n== ${ids}\n${text}`;
}

/** Shortens a long text to its first and last lines. */
function omitMiddle(text: string): string {
  const countExtra = ({ length }: readonly string[]) =>
    length - KEPT_LINES.first - KEPT_LINES.last;
  if (countExtra(text.split("\n")) < MIN_OMITTED_LINES) return text;
  // A failure's story often fits without the blank lines between its parts.
  const lines = text.split("\n").filter((line) => line !== "");
  const extra = countExtra(lines);
  if (extra >= MIN_OMITTED_LINES) {
    lines.splice(KEPT_LINES.first, extra, `  … ${plural(extra, "more line")}`);
  }
  return lines.join("\n");
}

/** Says what the first pass among some rows did not check, and how to get their details. */
function closingLines(hidden: readonly EndedRow[], command: string): string[] {
  const ids = hidden.filter((row) => !hasPassed(row)).map(({ id }) => id);
  const subject = ids.length > 0
    ? `the details of ${joinWithAnd(ids)}`
    : "the notes on the rows that passed";
  return [
    ...uncheckedLines(hidden.filter(hasPassed)),
    `For ${subject}: ${command}`,
  ];
}

/** Says what the first pass did not check, and names its row if the others differ. */
function uncheckedLines(passed: readonly EndedRow[]): string[] {
  const uncheckedBy = ({ result }: EndedRow) =>
    statementLines(result.lines.filter(isUnchecked)).join();
  const first = passed.find((row) => uncheckedBy(row) !== "");
  if (first === undefined) return [];
  const text = uncheckedBy(first);
  const isCommon = passed.every((row) => uncheckedBy(row) === text);
  return [isCommon ? text : `${first.id}: ${text}`];
}

function describeRow(row: EndedRow, gyre: string | undefined): string[] {
  // Rows with the same crash get the same text, so that they share a section.
  const first = sameCrashAs(row);
  if (first) return describeRow(first, gyre);
  const { result, unconfirmed, mayBeDelayed, sameErrorAs } = row;
  const verdict = resultText(result, sameErrorAs?.id);
  // The table already has the first line of a pass.
  const lines = hasPassed(row)
    ? [...verdict.slice(1), ...filesLines(runOf(result)?.stored)]
    : [...verdict, ...detailsLines(result), ...nextStepLines(result, gyre)];
  if (gyre && result.kind === "run" && result.forLines) {
    lines.push(
      `To run it again, and look for the lines of your code: ${gyre} ${result.forLines}`,
    );
  }
  if (result.kind === "error") lines.push(result.error);
  if (hasPassed(row) && mayBeDelayed) {
    lines.push(
      "Other challenges ran at the same time, so a busy machine may be the reason for the unanswered requests. To be sure, run this challenge alone.",
    );
  }
  if (unconfirmed) lines.push(...describeUnconfirmed(unconfirmed));
  return lines;
}

function describeUnconfirmed(result: CommandResult): string[] {
  const details = [summarize(result), ...detailsLines(result)];
  return [
    "An earlier run beside other challenges did not pass. The cause is a busy machine or a rare bug:",
    ...details.map((line) => `  ${line}`),
  ];
}
