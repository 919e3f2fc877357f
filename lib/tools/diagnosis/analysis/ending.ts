/** The ending of a run or a search. All outputs render this value, so that they agree on what a pass is. */
import type { Caveats } from "../../languages/runtime.ts";
import {
  byImportance,
  type Reservation,
  reservationsOf,
  warningsOf,
} from "./reservations.ts";
import { gradeOf, type Summary } from "./summary.ts";

/** An outcome of a run, or the reason why it had none. "refused" means that an argument proved wrong. */
export type Grade = Summary["verdict"] | "refused" | "interrupted";

/** A grade, and the reservations that qualify it. */
export interface Ending {
  /** The grade alone decides the exit code. */
  grade: Grade;
  /** The reservations, by importance. A run that did not pass can have only "old-build". */
  reservations: readonly Reservation[];
  /** A key that failures share if they have the same cause, or else the same symptom. */
  failureKind?: string | undefined;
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

/** Runs stored by earlier versions have only the facts behind their reservations. */
function restoreReservations(summary: Summary): Reservation[] {
  if (!summary.passed) return [];
  const hints = summary.hints.length;
  return reservationsOf({ ...summary, hints, hasMistake: true });
}

/**
 * Returns the ending of a check other than a test, such as one for leaks.
 *
 * @param ifPassed The reservations that apply only to a pass.
 */
export function checkEnding(
  grade: Grade,
  program: Caveats,
  ifPassed: readonly Reservation[] = [],
): Ending {
  const warnings = warningsOf(program);
  const reservations = grade === "valid"
    ? [...warnings, ...ifPassed]
    : warnings;
  return { grade, reservations };
}

/** Whether a run has passed, but with a reservation. */
export function isReservedPass({ grade, reservations }: Ending): boolean {
  return grade === "valid" && reservations.length > 0;
}

/** Returns the later of two passes, unless the earlier one has a more important reservation. */
export function weakerPass<Pass extends { ending: Ending }>(
  earlier: Pass | undefined,
  later: Pass,
): Pass {
  const [old] = earlier?.ending.reservations ?? [];
  const [fresh] = later.ending.reservations;
  if (!earlier || !old) return later;
  return !fresh || byImportance(old, fresh) < 0 ? earlier : later;
}

/** Returns the grade whose colour an ending gets. */
export function shadeOf(ending: Ending): Grade {
  return isReservedPass(ending) ? "unknown" : ending.grade;
}
