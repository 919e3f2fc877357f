/** One row of a table of challenges: its state, and the summary of its result. */
import {
  type Ending,
  type Grade,
  shadeOf,
} from "../../tools/diagnosis/analysis/ending.ts";
import { byImportance } from "../../tools/diagnosis/analysis/reservations.ts";
import {
  reservationText,
  withWarning,
} from "../../tools/diagnosis/words/ending_words.ts";
import {
  type CommandResult,
  runOf,
  verdictOf,
} from "../../tools/report/terminal/command_result.ts";
import type { ChosenProgram } from "../picking/words.ts";

/** The reservation of a pass that follows an unconfirmed failure. */
const UNCONFIRMED = { kind: "unconfirmed" } as const;

/** A challenge, and its result. */
export interface Row extends ChosenProgram {
  /** The challenge, such as "3c". */
  id: string;
  /** Whether the program would be picked for any challenge, and the user hasn't named this one. */
  mayBeUnsolved?: boolean | undefined;
  /** Whether the program may not even be a node. */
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
  /** Is set if the row gets no test. It becomes the `verdict` of the JSON output. */
  untestedReason?:
    | "no-program"
    | "ambiguous"
    | "not-started"
    | "not-implemented"
    | "no-reply";
  /** The programs among which Gyre couldn't choose. */
  candidates?: readonly string[];
  /** The setting that the user must supply before the row can start. */
  lacks?: "arguments" | "program" | undefined;
  /** Whether the row's details were printed as soon as it ended. */
  isPrinted?: boolean;
  /** The failure that the short search of a watch has found. */
  finding?: CommandResult | undefined;
}

/** A row that has its result. */
export type EndedRow = Row & { result: CommandResult };

export function hasEnded(row: Row): row is EndedRow {
  return row.result !== undefined;
}

/** Whether a row's test has passed. The short search of a watch may still have failed. */
export function hasValidTest({ result }: EndedRow): boolean {
  return result.ending.grade === "valid";
}

/** Returns the ending of a row's test. A pass gets a reservation if an earlier run has failed beside other rows. */
export function endingOfTest(
  { result: { ending }, unconfirmed }: EndedRow,
): Ending {
  if (!unconfirmed || ending.grade !== "valid") return ending;
  const reservations = [...ending.reservations, UNCONFIRMED].sort(byImportance);
  return { ...ending, reservations };
}

/** Returns the ending of a whole row. A failure in the short search of a watch outweighs the test. */
export function endingOfRow(row: EndedRow): Ending {
  return row.finding?.ending ?? endingOfTest(row);
}

/** Returns the grade whose colour the row gets. */
export function shadeOfRow(row: EndedRow): Grade {
  return shadeOf(endingOfRow(row));
}

/** Returns the text after the row's label. */
export function summaryOfRow(row: EndedRow): string {
  const { result, unconfirmed, finding } = row;
  const first = sameCrashAs(row);
  if (first) {
    return `failed: a node crashed with the same error as in ${first.id}`;
  }
  const summary = summarize(result);
  if (!hasValidTest(row)) return summary;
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

/** An "open" row has no verdict. A pass with reservations counts as "passed". */
export type RowOutcome = "failed" | "open" | "passed";

export function outcomeOfRow(row: EndedRow): RowOutcome {
  const { grade } = endingOfRow(row);
  if (grade === "valid") return "passed";
  return grade === "unknown" || grade === "interrupted" ? "open" : "failed";
}
