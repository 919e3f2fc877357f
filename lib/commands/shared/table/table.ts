/** The results of several challenges: a table, or a line of JSON for each. */
import {
  type Ending,
  type Grade,
  isReservedPass,
  shadeOf,
} from "../../../tools/diagnosis/analysis/ending.ts";
import { byImportance } from "../../../tools/diagnosis/analysis/reservations.ts";
import {
  reservationText,
  reservedPassesText,
  withWarning,
} from "../../../tools/diagnosis/words/ending_words.ts";
import {
  type CommandResult,
  runOf,
  verdictOf,
} from "../../../tools/report/terminal/command_result.ts";
import {
  detailsLines,
  filesLines,
  nextStepLines,
} from "../../../tools/report/terminal/details.ts";
import {
  type Paint,
  PLAIN,
} from "../../../tools/report/terminal/verdict_colour.ts";
import { plainText } from "../../../tools/diagnosis/words/event_words.ts";
import { alignColumns } from "../../../util/columns.ts";
import { stringifyExact } from "../../../util/exact_json.ts";
import { groupBy } from "../../../util/group_by.ts";
import { joinWithAnd } from "../../../util/join_with_and.ts";
import { plural } from "../../../util/plural.ts";
import { quoted } from "../../../util/shell.ts";
import type { Entry } from "../saved/entry.ts";
import type { Stated } from "../picking/pick_program.ts";
import {
  resultJson,
  resultText,
} from "../../../tools/report/terminal/result_text.ts";
import {
  isUnchecked,
  statementLines,
} from "../../../tools/diagnosis/words/note.ts";

/** The number of lines that longer details keep at their start and at their end. */
const KEPT_LINES = { first: 6, last: 10 };

const UNCONFIRMED = { kind: "unconfirmed" } as const;

/** A challenge, and its result. */
export interface Row {
  id: string;
  program: string | undefined;
  stated?: Stated | undefined;
  /** The entry of `gyre.json` that has its program. */
  saved?: Entry | undefined;
  /** The flags that it gets from that file. */
  options?: readonly string[];
  /** Whether the user hasn't named the challenge, and its program is not its own. */
  mayBeUnsolved?: boolean | undefined;
  /** Whether its program may not even be a node. */
  isGuess?: boolean | undefined;
  /** Undefined until the row has finished. */
  result?: CommandResult | undefined;
  /** Whether the result doesn't count: the challenge is unsolved, and the user hasn't named it. */
  isOptional?: boolean;
  /**
   * A failure that occurred while other rows were running, and that repeating
   * the row alone hasn't confirmed: the repeat passed, or hasn't finished.
   */
  unconfirmed?: CommandResult | undefined;
  /**
   * Whether the load from other rows may explain this row's unanswered
   * requests.
   */
  mayBeDelayed?: boolean | undefined;
  /**
   * The first row in which a node had the same error. Only that row prints the
   * error.
   */
  sameErrorAs?: Row | undefined;
  /** The `verdict` in the JSON output, for a row that never ran. */
  verdict?:
    | "no-program"
    | "ambiguous"
    | "not-started"
    | "not-implemented"
    | "no-reply";
  candidates?: readonly string[];
  /** What the user must name before the row can start. */
  lacks?: "arguments" | "program" | undefined;
  /** Whether its details were printed when it ended. */
  isPrinted?: boolean;
  /** The failure that the short search of a watch has found. */
  finding?: CommandResult | undefined;
}

export type EndedRow = Row & { result: CommandResult };

/** Returns the start of each row's line: its challenge and its program, in columns. */
export function labelsOf(rows: readonly Row[], columns = Infinity): string[] {
  // A long path must leave room for the result.
  const maxWidth = Math.floor(columns * 0.6);
  const cells = rows.map((row) =>
    row.program === undefined
      ? [`${row.id}  `]
      : [row.id, `${cut(programText(row), maxWidth)}   `]
  );
  return alignColumns(cells, { gap: "", widths: [4], keepsPadding: true });
}

/** Describes a row's program with its variables, arguments and saved options, and the place of the command that states it. */
export function programText(
  { program = "", stated, saved, options = [] }: Pick<
    Row,
    "program" | "stated" | "saved" | "options"
  >,
): string {
  const { args = [], env = {} } = stated ?? saved ?? {};
  const variables = Object.entries(env).map(([name, value = ""]) =>
    `${name}=${quoted(value)}`
  );
  const remarks = [
    ...stated ? [`${stated.origin.file}:${stated.origin.line}`] : [],
    ...options.length > 0 ? [options.map(quoted).join(" ")] : [],
  ].map((text) => `(${text})`);
  return plainText(
    [...variables, program, ...args.map(quoted), ...remarks].join(" "),
  );
}

/** Merges neighbouring rows that have no program. */
export function folded<R extends Row>(rows: readonly R[]): R[] {
  const merged: R[] = [];
  for (const row of rows) {
    const last = merged.at(-1);
    const isAlike = row.verdict === "no-program" &&
      last?.verdict === row.verdict && last.isOptional === row.isOptional;
    if (!isAlike) merged.push(row);
    else merged[merged.length - 1] = { ...row, id: `${last.id}, ${row.id}` };
  }
  return merged;
}

/** Returns the ending of a row's test, with the reservation that only its table knows of. */
export function endingOfTest(
  { result: { ending }, unconfirmed }: EndedRow,
): Ending {
  if (!unconfirmed || ending.grade !== "valid") return ending;
  const reservations = [...ending.reservations, UNCONFIRMED].sort(byImportance);
  return { ...ending, reservations };
}

/** A finding of the short search outweighs the test. */
function endingOfRow(row: EndedRow): Ending {
  return row.finding?.ending ?? endingOfTest(row);
}

export function summaryOfRow(row: EndedRow): string {
  const { result, unconfirmed } = row;
  const hasPassed = result.ending.grade === "valid";
  const first = sameCrashAs(row);
  if (first) {
    return `failed: a node crashed with the same error as in ${first.id}`;
  }
  if (row.finding && hasPassed) {
    return "failed the short search, but passed the test";
  }
  const summary = summaryOf(result);
  return unconfirmed && hasPassed
    ? `${summary} (${reservationText(UNCONFIRMED)})`
    : summary;
}

function summaryOf(result: CommandResult): string {
  return withWarning(result.summary, verdictOf(result).ending);
}

function sameCrashAs({ result, sameErrorAs }: EndedRow): Row | undefined {
  return runOf(result)?.nodeError?.isCrash ? sameErrorAs : undefined;
}

export function shadeOfRow(row: EndedRow): Grade {
  return shadeOf(endingOfRow(row));
}

export interface TableLayout {
  /** The shell command that starts Gyre. */
  gyre?: string | undefined;
  paint?: Paint;
  /** The width of the terminal. */
  columns?: number | undefined;
  /** Stores all details, and returns the command that prints them. Without a command, they follow the table. */
  storeDetails?: (() => string | undefined) | undefined;
  /** Further lines, which follow the details. */
  notes?: readonly string[];
  /** Whether the table comes last, so that it stays on the screen. */
  isTerminal?: boolean | undefined;
}

/** Returns the table, and the details of its rows. */
export function tableLines(
  rows: readonly EndedRow[],
  layout: TableLayout = {},
): string[] {
  const { notes = [], isTerminal } = layout;
  const details = detailLines(rows, layout);
  // A row is cut only if a command shows the rest.
  const cutting = details.isShort ? layout : { ...layout, columns: undefined };
  const table = rowLines(isTerminal ? folded(rows) : rows, cutting);
  const text = [...details.lines, ...notes.length > 0 ? ["", ...notes] : []];
  return isTerminal
    ? [...text, "", ...table, totalsLine(rows)]
    : [...table, ...untestedLines(rows), ...text];
}

function rowLines(
  rows: readonly EndedRow[],
  { paint = PLAIN, columns = Infinity }: TableLayout,
): string[] {
  const labels = labelsOf(rows, columns);
  return rows.map((row, i) => {
    const summary = cut(
      plainText(summaryOfRow(row)),
      columns - labels[i]!.length,
    );
    return labels[i] +
      (row.isOptional ? summary : paint(summary, shadeOfRow(row)));
  });
}

/** Returns the details of the failed rows, and then the notes of the rows that passed. */
function detailLines(
  all: readonly EndedRow[],
  { gyre, columns = Infinity, storeDetails }: TableLayout,
): { lines: string[]; isShort: boolean } {
  const rows = all.filter(({ isPrinted }) => !isPrinted);
  // Equal details, such as a compiler's errors, appear once.
  const details = groupBy(
    rows.toSorted((a, b) => rankOf(a) - rankOf(b)),
    (row) => detailsOf(row, gyre).join("\n"),
  );
  details.delete("");
  const sections = [...details].map(([text, rows]) => ({ text, rows }));
  const complete = { lines: sections.map(sectionText), isShort: false };
  if (storeDetails === undefined) return complete;
  const first = sections.find(({ rows }) =>
    rows[0]!.result.ending.grade !== "valid"
  );
  // The command that a program needs before it can start is short, and nothing else shows it.
  const shown = sections.filter((one) =>
    one === first || isUnready(one.rows[0]!)
  );
  const whole = shown.filter(({ text }) => shortened(text) === text).flatMap((
    { rows },
  ) => rows);
  const labels = labelsOf(all, columns);
  const hidden = rows.filter((row) => {
    const { length } = labels[all.indexOf(row)]! + summaryOfRow(row);
    const isCut = length > columns;
    return (isCut || detailsOf(row, gyre).length > 0) && !whole.includes(row);
  });
  const command = hidden.length > 0 ? storeDetails() : "";
  if (command === undefined) return complete;
  const closing = closingLines(hidden, command);
  const lines = [
    ...shown.map(({ text, rows }) =>
      sectionText({ text: shortened(text), rows })
    ),
    ...closing.length > 0 ? ["", ...closing] : [],
  ];
  return { lines, isShort: true };
}

/** Returns the details of one row, below its id. */
export function sectionOf(row: EndedRow, gyre: string | undefined): string {
  return sectionText({ text: detailsOf(row, gyre).join("\n"), rows: [row] });
}

/** The groups that a table's total counts, in its order. */
const TOTALS = [
  "passed",
  "reserved",
  "failed",
  "without a verdict",
  "not tested",
] as const;

function totalsLine(rows: readonly EndedRow[]): string {
  const groups = groupBy(rows, totalOf);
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

function totalOf(row: EndedRow): typeof TOTALS[number] {
  const ending = endingOfRow(row);
  if (isReservedPass(ending)) return "reserved";
  if (ending.grade === "valid") return "passed";
  if (rankOf(row) === 0) return "failed";
  return row.verdict === undefined ? "without a verdict" : "not tested";
}

function untestedLines(rows: readonly Row[]): string[] {
  const { length } = rows.filter(({ verdict }) => verdict !== undefined);
  const verb = length === 1 ? "was" : "were";
  return length === 0 ? [] : [
    "",
    `${length} of ${plural(rows.length, "challenge")} ${verb} not tested.`,
  ];
}

/** Says how to get the details of some rows, and what the first pass among them did not check. */
function closingLines(
  hidden: readonly EndedRow[],
  command: string,
): string[] {
  const passed = hidden.filter(({ result }) => result.ending.grade === "valid");
  const others = hidden.filter((row) => !passed.includes(row)).map(({ id }) =>
    id
  );
  return [
    ...uncheckedLines(passed),
    ...others.length > 0
      ? [`For the details of ${joinWithAnd(others)}: ${command}`]
      : passed.length > 0
      ? [`For the notes on the rows that passed: ${command}`]
      : [],
  ];
}

/** Says what the first pass did not check, and names its row if the others differ. */
function uncheckedLines(passed: readonly EndedRow[]): string[] {
  const textOf = ({ result }: EndedRow) =>
    statementLines(result.lines.filter(isUnchecked)).join();
  const first = passed.find(textOf);
  if (first === undefined) return [];
  const text = textOf(first);
  return [
    passed.every((row) => textOf(row) === text) ? text : `${first.id}: ${text}`,
  ];
}

/** Failures come first, then rows without a verdict, and then passes. */
function rankOf(row: EndedRow): number {
  const { grade } = endingOfRow(row);
  return grade === "valid"
    ? 2
    : grade === "unknown" || grade === "interrupted"
    ? 1
    : 0;
}

function isUnready({ verdict, result }: EndedRow): boolean {
  return verdict === "not-started" && result.ending.grade === "unknown";
}

function sectionText(
  { text, rows }: { text: string; rows: readonly Row[] },
): string {
  return `\n== ${rows.map(({ id }) => id).join(", ")}\n${text}`;
}

function shortened(text: string): string {
  const extraOf = (lines: readonly string[]) =>
    lines.length - KEPT_LINES.first - KEPT_LINES.last;
  if (extraOf(text.split("\n")) <= 2) return text;
  // A failure's story often fits without the blank lines between its parts.
  const lines = text.split("\n").filter((line) => line !== "");
  const extra = extraOf(lines);
  const gap = `  … ${plural(extra, "more line")}`;
  return (extra > 2 ? lines.toSpliced(KEPT_LINES.first, extra, gap) : lines)
    .join("\n");
}

function cut(text: string, width: number): string {
  return text.length > width
    ? `${text.slice(0, Math.max(0, width - 1))}…`
    : text;
}

function detailsOf(row: EndedRow, gyre: string | undefined): string[] {
  const { result, unconfirmed, mayBeDelayed, sameErrorAs } = row;
  const { grade } = result.ending;
  const first = sameCrashAs(row);
  if (first) return detailsOf(first as EndedRow, gyre);
  const lines = resultText(result, sameErrorAs?.id);
  const forLines = result.kind === "run" && result.forLines;
  return [
    ...grade === "valid"
      ? [...lines.slice(1), ...filesLines(runOf(result)?.stored)]
      : [...lines, ...detailsLines(result), ...nextStepLines(result, gyre)],
    ...gyre && forLines
      ? [
        `To run it again, and look for the lines of your code: ${gyre} ${forLines}`,
      ]
      : [],
    ...result.kind === "error" ? [result.error] : [],
    ...grade === "valid" && mayBeDelayed
      ? [
        "Other challenges ran at the same time, so a busy machine may be the reason for the unanswered requests. To be sure, run this challenge alone.",
      ]
      : [],
    ...unconfirmed
      ? [
        "An earlier run beside other challenges did not pass. The cause is a busy machine or a rare bug:",
        ...[
          summaryOf(unconfirmed),
          ...detailsLines(unconfirmed),
        ]
          .map((line) => `  ${line}`),
      ]
      : [],
  ];
}

/** Returns the JSON of a row's run, with the fields that all rows have. */
export function jsonOf(row: EndedRow): string {
  const { id, program, result, unconfirmed, candidates } = row;
  const { grade, reservations } = endingOfTest(row);
  const errorLines = result.kind === "error" ? result.error.split("\n") : [];
  return stringifyExact({
    challenge: { id },
    program,
    stated: row.stated,
    passed: grade === "valid",
    ...resultJson(result) ?? {
      verdict: row.verdict ?? "unknown",
      candidates,
      text: [result.summary, ...resultText(result), ...errorLines],
    },
    reservations,
    unconfirmed: unconfirmed && runOf(unconfirmed)?.stored?.directory,
  });
}
