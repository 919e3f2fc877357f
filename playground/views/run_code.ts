/** Runs the code in the editor. */
import type { Intervention } from "../../lib/testing/sim/mod.ts";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { file } from "../page/files.ts";
import { isDone, isRepeating, repeated, showLesson } from "../page/lesson.ts";
import {
  codeError,
  interventions,
  lesson,
  notice,
  settings,
} from "../page/model.ts";
import { settingsFor } from "../page/own_settings.ts";
import { begin, runToEnd, togglePlay } from "../page/run.ts";
import type { Point } from "../protocol.ts";
import { baseWorkload, ownRun } from "../runs.ts";

/**
 * Plays the code from the start. If it is a changed version of a finished
 * lesson's code, the user's action in that lesson is repeated automatically.
 */
export async function playCode(): Promise<void> {
  const played = file.value;
  if (!await loadCode()) return;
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
  if (await loadCode()) await runToEnd();
}

/** Starts a run of the code. Returns whether the code has loaded without an error. */
async function loadCode(): Promise<boolean> {
  const { workload, code, lesson: lessonId } = file.value;
  isRepeating.value = false;
  closeLessonUnlessAbout(workload);
  await begin(createRun(workload, code, lessonId), findStart(lessonId));
  return codeError.value === undefined;
}

function closeLessonUnlessAbout(workload: string): void {
  const current = lesson.value;
  if (current === undefined) return;
  if (baseWorkload(current.run.workload) !== baseWorkload(workload)) {
    showLesson(undefined);
  }
}

/**
 * Returns a run of the code, with the settings of an earlier run if they fit.
 *
 * @param lessonId The lesson from which the code was copied.
 */
function createRun(
  workload: string,
  code: string,
  lessonId: string | undefined,
): LinkedRun {
  const previous = settingsFor(workload, lessonId);
  const { options, leavesOut } = previous ?? ownRun(workload);
  const run: LinkedRun = { workload, options, source: code };
  if (leavesOut) run.leavesOut = leavesOut;
  // Keep the user's interventions, so that edited code faces the same faults.
  const kept = repeatableChanges(interventions.value);
  const isSameRun = previous === settings.value && lesson.value === undefined;
  if (isSameRun && kept.length > 0) {
    run.options = { ...options, interventions: kept };
  }
  return run;
}

/** Returns a run's first moment. The open lesson's code starts where the lesson does. */
function findStart(lessonId: string | undefined): Point {
  const current = lesson.value;
  if (current?.fromMs === undefined || current.id !== lessonId) {
    return { step: 0 };
  }
  return { atMs: current.fromMs };
}

/**
 * Returns the changes that also apply to a run with other code or rules.
 * Changes to single messages don't, because messages then have other numbers.
 */
export function repeatableChanges(
  changes: readonly Intervention[],
): Intervention[] {
  return changes.filter((change) => !("message" in change));
}
