/** One row of a table, and its result in one line. */
import {
  type Ending,
  type Grade,
  shadeOf,
} from "../../../tools/diagnosis/analysis/ending.ts";
import { byImportance } from "../../../tools/diagnosis/analysis/reservations.ts";
import {
  reservationText,
  withWarning,
} from "../../../tools/diagnosis/words/ending_words.ts";
import {
  type CommandResult,
  runOf,
  verdictOf,
} from "../../../tools/report/terminal/command_result.ts";
import { alignColumns } from "../../../util/columns.ts";
import { type ChosenProgram, describeProgram } from "../picking/words.ts";

/** A long path may take this share of the width, so that it leaves room for the result. */
const MAX_PROGRAM_SHARE = 0.6;
const ID_WIDTH = 4;

const UNCONFIRMED = { kind: "unconfirmed" } as const;

/** A challenge, and its result. */
export interface Row extends ChosenProgram {
  id: string;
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
  sameErrorAs?: EndedRow | undefined;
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

export function hasEnded(row: Row): row is EndedRow {
  return row.result !== undefined;
}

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

/** Unlike `shorten`, this counts the ellipsis towards the width. */
export function cutToWidth(text: string, width: number): string {
  if (text.length <= width) return text;
  return `${text.slice(0, Math.max(0, width - 1))}…`;
}

/** Merges neighbouring rows that have no program. */
export function mergeEmptyRows<R extends Row>(rows: readonly R[]): R[] {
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
export function endingOfRow(row: EndedRow): Ending {
  return row.finding?.ending ?? endingOfTest(row);
}

export function shadeOfRow(row: EndedRow): Grade {
  return shadeOf(endingOfRow(row));
}

export function summaryOfRow(row: EndedRow): string {
  const { result, unconfirmed, finding } = row;
  const first = sameCrashAs(row);
  if (first) {
    return `failed: a node crashed with the same error as in ${first.id}`;
  }
  const summary = summarize(result);
  if (result.ending.grade !== "valid") return summary;
  if (finding) return "failed the short search, but passed the test";
  return unconfirmed ? `${summary} (${reservationText(UNCONFIRMED)})` : summary;
}

/** Returns a result's summary, with its warning if it has one. */
export function summarize(result: CommandResult): string {
  return withWarning(result.summary, verdictOf(result).ending);
}

/** Returns the earlier row in which a node crashed with the same error. */
export function sameCrashAs(
  { result, sameErrorAs }: EndedRow,
): EndedRow | undefined {
  return runOf(result)?.nodeError?.isCrash ? sameErrorAs : undefined;
}

/** Sorts the endings of rows into three kinds. Any pass counts as "passed". */
export function outcomeOfRow(row: EndedRow): "failed" | "open" | "passed" {
  const { grade } = endingOfRow(row);
  if (grade === "valid") return "passed";
  return grade === "unknown" || grade === "interrupted" ? "open" : "failed";
}
