/** The one value that says how a run or a search ended. Every output renders it, and none decides for itself what a pass is. */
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

export interface Ending {
  /** It alone decides the exit code. */
  grade: Grade;
  /** The most important one comes first. Only an old build also qualifies an ending that is no pass. */
  reservations: readonly Reservation[];
  /** A key that failures share if they have the same cause, or else the same symptom. */
  failureKind?: string | undefined;
}

export function plainEnding(grade: Grade): Ending {
  return { grade, reservations: [] };
}

/** Returns the ending of a stored run. An earlier version has stored only the facts behind its reservations. */
export function endingOf(summary: Summary): Ending {
  const { passed, hints, reservations } = summary;
  const facts = { ...summary, hints: hints.length, hasMistake: true };
  return {
    grade: gradeOf(summary),
    reservations: reservations ?? (passed ? reservationsOf(facts) : []),
  };
}

/** Returns the ending of a check that has no reservations but an old build, and `own` ones for a pass. */
export function checkEnding(
  grade: Grade,
  program: Caveats,
  own: readonly Reservation[] = [],
): Ending {
  const ofPass = grade === "valid" ? own : [];
  return { grade, reservations: [...warningsOf(program), ...ofPass] };
}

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
