/** Finds the lesson that a run belongs to. */
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { canonical } from "../../lib/util/canonical.ts";
import { activeUntil, lengthen } from "../runs.ts";
import type { Lesson } from "./lesson.ts";
import { LESSONS } from "./mod.ts";

/**
 * The lessons whose text refers to labels that only the lesson's own code
 * displays.
 */
const TIED_TO_CODE = [
  "wall-clock",
  "retries",
  "lost-updates",
  "gossip",
  "stale-reads",
];

/**
 * Returns the lesson that a run belongs to, even if the run was extended. The run
 * must have no interventions.
 */
export function findLessonOfRun(run: LinkedRun): Lesson | undefined {
  const text = canonical(run);
  return LESSONS.find(({ run: own, better }) => {
    const factor = activeUntil(run.options) / activeUntil(own.options);
    if (!Number.isInteger(factor)) return false;
    const extended = { ...own, options: lengthen(own.options, factor) };
    if (canonical(extended) === text) return true;
    if (better === undefined) return false;
    return canonical({ ...extended, source: better }) === text;
  });
}

/** Returns the lesson that has this code, as its first or its better version. */
export function findLessonWith(source: string): Lesson | undefined {
  return LESSONS.find(({ run, better }) =>
    run.source === source || better === source
  );
}

/**
 * Whether a lesson's text still applies to a run, whose code the user may have
 * changed.
 */
export function lessonAppliesTo(
  { id, run }: Lesson,
  { source }: LinkedRun,
): boolean {
  return source === run.source || !TIED_TO_CODE.includes(id);
}
