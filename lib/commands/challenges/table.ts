/** The results of several challenges: a table, or a line of JSON for each. */
import {
  type CommandResult,
  detailsLines,
  leadLines,
} from "../../report/terminal/command_result.ts";
import { coloured } from "../../report/terminal/verdict_colour.ts";
import { stringifyExact } from "../../util/exact_json.ts";

/** A challenge, and its result. */
export interface Row {
  id: string;
  program: string | undefined;
  /** It is missing until the row has ended. */
  result?: CommandResult | undefined;
  /** Whether the result doesn't count: the challenge is unsolved, and the user hasn't named it. */
  isOptional?: boolean;
  /** A failure beside other rows that is not confirmed: the row's repeat has passed, or has not ended. */
  unconfirmed?: CommandResult | undefined;
  /** Whether other rows may be the reason for its unanswered requests. */
  mayBeDelayed?: boolean | undefined;
  /** The first row that has failed with the same error of a node. Only that row prints it. */
  sameErrorAs?: Row | undefined;
  /** The verdict for programs, if nothing has run. */
  verdict?: "no-program" | "ambiguous" | "not-started";
  candidates?: readonly string[];
}

export type EndedRow = Row & { result: CommandResult };

/** Returns the start of each row's line: its challenge and its program, in columns. */
export function labelsOf(rows: readonly Row[]): string[] {
  const width = Math.max(...rows.map(({ program = "" }) => program.length));
  return rows.map(({ id, program }) =>
    `${id.padEnd(4)}${program?.padEnd(width + 3) ?? ""}`
  );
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

/** Returns the table, then the details of failures, then the notes of passes. */
export function tableLines(rows: readonly EndedRow[], gyre?: string): string[] {
  const table = labelsOf(rows).map((label, i) => {
    const row = rows[i]!;
    const summary = summaryOfRow(row);
    return label +
      (row.isOptional ? summary : coloured(summary, row.result.grade));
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
