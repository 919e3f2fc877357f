/** Runs the code in the editor. */
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { findLessonWith } from "../lessons/of_run.ts";
import { file } from "../page/files.ts";
import { isDone, isRepeating, repeated, showLesson } from "../page/lesson.ts";
import {
  codeError,
  interventions,
  lesson,
  notice,
  recipe,
  settings,
} from "../page/model.ts";
import { settingsFor } from "../page/own_settings.ts";
import { beginWithSameChanges } from "../page/repeated_changes.ts";
import { begin, runToEnd, togglePlay } from "../page/run.ts";
import type { Point } from "../protocol.ts";
import { baseWorkload, ownRun, withRequests } from "../runs.ts";

/**
 * Plays the code from the start. If it is a changed version of a finished
 * lesson's code, the user's action in that lesson is repeated automatically.
 */
export async function playCode(): Promise<void> {
  const played = file.value;
  // The lessons without clients keep their picture as long as their code runs.
  const needsRequests = findLessonWith(played.code) === undefined;
  if (!await loadCode({ needsRequests })) return;
  await togglePlay();
  const current = lesson.value;
  // With the lesson's original code, the action is left to the user.
  const isChangedLesson = played.lesson === current?.id &&
    played.code !== current?.run.source;
  if (!isDone.value || !isChangedLesson) return;
  // Only the lesson's own improved version has an earlier one to compare with.
  const isBetterCode = played.before !== undefined;
  repeated.value++;
  isRepeating.value = isBetterCode;
  const whose = isBetterCode ? "better" : "your";
  notice.value = { tone: "plain", text: `The same again, with ${whose} code.` };
}

/** Runs the code at full speed, up to its result. */
export async function testCode(): Promise<void> {
  if (await loadCode({ needsRequests: true })) await runToEnd();
}

/**
 * Starts a run of the code, with the settings of an earlier run if they fit.
 * Returns whether the code has loaded without an error.
 */
async function loadCode(
  { needsRequests }: { needsRequests: boolean },
): Promise<boolean> {
  const { workload, code, lesson: lessonId } = file.value;
  isRepeating.value = false;
  closeLessonUnlessAbout(workload);
  const previous = settingsFor(workload, lessonId);
  // An open lesson repeats the user's action by itself.
  const keepsChanges = previous === settings.value &&
    lesson.value === undefined;
  // A change may lie in the time by which the run was extended.
  const hasChanges = keepsChanges && interventions.value.length > 0;
  const { options, leavesOut } = hasChanges
    ? recipe.value
    : previous ?? ownRun(workload);
  const run: LinkedRun = { workload, options, source: code };
  if (leavesOut) run.leavesOut = leavesOut;
  if (needsRequests) run.options = withRequests(options);
  const start = keepsChanges ? beginWithSameChanges : begin;
  await start(run, findStart(lessonId));
  return codeError.value === undefined;
}

function closeLessonUnlessAbout(workload: string): void {
  const current = lesson.value;
  if (current === undefined) return;
  if (baseWorkload(current.run.workload) !== baseWorkload(workload)) {
    showLesson(undefined);
  }
}

/** Returns a run's first moment. The open lesson's code starts where the lesson does. */
function findStart(lessonId: string | undefined): Point {
  const current = lesson.value;
  if (current?.fromMs === undefined || current.id !== lessonId) {
    return { step: 0 };
  }
  return { atMs: current.fromMs };
}
