/** Finds the lesson that a run belongs to. */
import type { LinkedRun } from "../../lib/testing/sim/mod.ts";
import { canonical } from "../../lib/util/canonical.ts";
import { shortHash } from "../hash.ts";
import type { Lesson } from "./lesson.ts";
import { LESSONS } from "./mod.ts";

/**
 * Published links contain earlier versions of the lessons' runs. This maps the
 * hashes of those runs to the lessons' ids.
 */
const RELEASED_RUNS: Readonly<Record<string, string>> = {
  "htnb5v": "lost-rpc",
  "ic9k32": "leak",
  "1e68bpy": "wall-clock",
  "bzbyfb": "late-duplicate",
  "152hval": "false-timeouts",
  "1226ft5": "retries",
  "18hcar4": "lost-updates",
  "24zs94": "gossip",
  "18enxe9": "stale-reads",
  "dcntd5": "split-brain",
  "1htpfez": "election",
  "tm481z": "deposed",
};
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
 * Returns the lesson that a run belongs to. The run must have no interventions.
 */
export function findLessonOfRun(run: LinkedRun): Lesson | undefined {
  const text = canonical(run);
  const releasedId = RELEASED_RUNS[shortHash(text)];
  return LESSONS.find(({ id, run: own, better }) => {
    if (id === releasedId || canonical(own) === text) return true;
    if (better === undefined) return false;
    return canonical({ ...own, source: better }) === text;
  });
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
