/**
 * Describes how a test, or a search over many seeds, has ended. The terminal,
 * tables and reports all render an {@linkcode Ending}, so that they agree on
 * what counts as a pass.
 *
 * A reservation is a fact that weakens a pass, such as a missing reply.
 */
import type { Caveats } from "../../languages/runtime.ts";
import type { FailureIdentity } from "../failure_identity.ts";
import {
  byImportance,
  listBuildWarnings,
  listReservations,
  type Reservation,
} from "./reservations.ts";
import { gradeOf, type Summary } from "./summary.ts";

/**
 * The outcome of a run, or the reason why the run has no outcome. "refused"
 * means that a command-line argument turned out to be wrong.
 */
export type Grade = Summary["verdict"] | "refused" | "interrupted";

/** A grade, and the reservations that qualify it. */
export interface Ending {
  /** The grade alone decides the exit code. */
  grade: Grade;
  /** The reservations, by importance. A run that did not pass can have only "old-build". */
  reservations: readonly Reservation[];
  /** The identity of a run's failure, with the cause that its verdict names. */
  failure?: FailureIdentity;
}

/** Whether a grade says that the program has failed. A run without a verdict has not. */
export function isFailingGrade(grade: Grade): boolean {
  return grade === "invalid" || grade === "failed";
}

/** Returns an ending without reservations. */
export function plainEnding(grade: Grade): Ending {
  return { grade, reservations: [] };
}

/** Returns the ending of a stored run. */
export function endingOf(summary: Summary): Ending {
  const reservations = summary.reservations ?? restoreReservations(summary);
  return { grade: gradeOf(summary), reservations };
}

/**
 * Recomputes the reservations of a run from an earlier version of Gyre, which
 * stored only the facts behind them.
 */
function restoreReservations(summary: Summary): Reservation[] {
  if (!summary.passed) return [];
  const hints = summary.hints.length;
  // Those versions did not store whether a hint shows a mistake, so assume the worse.
  return listReservations({ ...summary, hints, hasMistake: true });
}

/**
 * Returns the ending of a check that is not a test, such as the check for
 * leaks.
 *
 * @param program The warnings about the program, which apply to every grade.
 * @param ifPassed The reservations that apply only to a pass.
 */
export function checkEnding(
  grade: Grade,
  program: Caveats,
  ifPassed: readonly Reservation[] = [],
): Ending {
  const warnings = listBuildWarnings(program);
  const reservations = grade === "valid"
    ? [...warnings, ...ifPassed]
    : warnings;
  return { grade, reservations };
}

/** Whether a run has passed, but with a reservation. */
export function isReservedPass({ grade, reservations }: Ending): boolean {
  return grade === "valid" && reservations.length > 0;
}

/**
 * Returns the pass with the more important reservation. In a tie, the later
 * pass wins.
 */
export function weakerPass<Pass extends { ending: Ending }>(
  earlier: Pass | undefined,
  later: Pass,
): Pass {
  const [earlierWorst] = earlier?.ending.reservations ?? [];
  const [laterWorst] = later.ending.reservations;
  if (!earlier || !earlierWorst) return later;
  return !laterWorst || byImportance(earlierWorst, laterWorst) < 0
    ? earlier
    : later;
}

/**
 * Returns the grade that decides the colour of an ending. A pass with
 * reservations is coloured like a run without a verdict.
 */
export function shadeOf(ending: Ending): Grade {
  return isReservedPass(ending) ? "unknown" : ending.grade;
}
