/** The results of several challenges: a table, or a line of JSON for each. */
import {
  type CommandResult,
  detailsLines,
  leadLines,
} from "../../report/terminal/command_result.ts";
import { type Paint, PLAIN } from "../../report/terminal/verdict_colour.ts";
import { stringifyExact } from "../../util/exact_json.ts";
import { alignColumns } from "../../util/columns.ts";

/** A challenge, and its result. */
export interface Row {
  id: string;
  program: string | undefined;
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
  verdict?: "no-program" | "ambiguous" | "not-started";
  candidates?: readonly string[];
}

export type EndedRow = Row & { result: CommandResult };

/** Returns the start of each row's line: its challenge and its program, in columns. */
export function labelsOf(rows: readonly Row[]): string[] {
  const cells = rows.map(({ id, program }) =>
    program === undefined ? [id] : [id, `${program}   `]
  );
  return alignColumns(cells, { gap: "", widths: [4], keepsPadding: true });
}

export function summaryOfRow(row: EndedRow): string {
  const { result, unconfirmed, sameErrorAs } = row;
  if (sameErrorAs && result.nodeError!.isCrash) {
    return `failed: a node crashed with the same error as in ${sameErrorAs.id}`;
  }
  return unconfirmed && result.grade === "valid"
    ? `${result.summary} (only when repeated alone)`
    : result.summary;
}

/**
 * Returns the table, followed by the details of the failed rows, and then by
 * the notes of the rows that passed.
 */
export function tableLines(
  rows: readonly EndedRow[],
  gyre?: string,
  paint: Paint = PLAIN,
): string[] {
  const table = labelsOf(rows).map((label, i) => {
    const row = rows[i]!;
    const summary = summaryOfRow(row);
    return label +
      (row.isOptional
        ? summary
        : paint(summary, row.result.shade ?? row.result.grade));
  });
  // Equal details, such as a compiler's errors, appear once.
  const details = new Map<string, string[]>();
  const hasPassed = ({ result }: EndedRow) => Number(result.grade === "valid");
  for (const row of rows.toSorted((a, b) => hasPassed(a) - hasPassed(b))) {
    const text = detailsOf(row, gyre).join("\n");
    if (text !== "") details.set(text, [...details.get(text) ?? [], row.id]);
  }
  return [
    ...table,
    ...[...details].map(([text, ids]) => `\n== ${ids.join(", ")}\n${text}`),
  ];
}

function detailsOf(
  { result, unconfirmed, mayBeDelayed, sameErrorAs }: EndedRow,
  gyre: string | undefined,
): string[] {
  const { grade, nodeError, error } = result;
  if (sameErrorAs && nodeError!.isCrash) {
    return detailsOf(sameErrorAs as EndedRow, gyre);
  }
  const lines = result.lines.map((line) =>
    sameErrorAs
      ? line.replace(nodeError!.text, `the same as in ${sameErrorAs.id}`)
      : line
  );
  return [
    ...grade === "valid"
      ? lines.slice(1)
      : [...lines, ...detailsLines(result), ...leadLines(result, gyre)],
    ...gyre && result.forLines
      ? [`To see the lines of your code: ${gyre} ${result.forLines}`]
      : [],
    ...error === undefined ? [] : [error],
    ...grade === "valid" && mayBeDelayed
      ? [
        "Other challenges ran at the same time, so a busy machine may be the reason for the unanswered requests. To be sure, run this challenge alone.",
      ]
      : [],
    ...unconfirmed
      ? [
        "An earlier run beside other challenges did not pass. The cause is a busy machine or a rare bug:",
        ...[unconfirmed.summary, ...detailsLines(unconfirmed)]
          .map((line) => `  ${line}`),
      ]
      : [],
  ];
}

/** Returns the JSON of a row's run, with the fields that all rows have. */
export function jsonOf(row: EndedRow): string {
  const { id, program, result, unconfirmed, candidates } = row;
  const { grade, summary, lines, error, json } = result;
  return stringifyExact({
    challenge: { id },
    program,
    passed: grade === "valid",
    ...json ?? {
      verdict: row.verdict ?? "unknown",
      candidates,
      text: [summary, ...lines, ...error?.split("\n") ?? []],
    },
    unconfirmed: unconfirmed?.directory,
  });
}
