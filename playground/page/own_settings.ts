/**
 * Remembers the settings with which the user last ran their own code for each
 * workload, so that opening a lesson or another workload doesn't lose them.
 */
import { effect } from "@preact/signals";
import type { LinkedRun } from "../../lib/testing/sim/link.ts";
import { baseWorkload } from "../runs.ts";
import { ownLesson } from "./links.ts";
import { lesson, settings } from "./model.ts";

/** The latest runs of the user's own nodes, by workload. */
const latest = new Map<string, LinkedRun>();
effect(() => {
  const { source, workload } = settings.value;
  if (source === undefined || ownLesson.value !== undefined) return;
  latest.set(baseWorkload(workload), settings.value);
});

/**
 * Returns the settings with which to run the user's code. These are the current
 * settings, unless they have another workload or are left over from an
 * unrelated lesson. In those cases, they are the settings of the user's latest
 * run of `workload`, if any.
 *
 * @param lessonId The lesson from which the code was copied.
 */
export function settingsFor(
  workload: string,
  lessonId: string | undefined,
): LinkedRun | undefined {
  const base = baseWorkload(workload);
  const closedLesson = lesson.value ? undefined : ownLesson.value;
  const isLeftOver = closedLesson !== undefined && closedLesson.id !== lessonId;
  const fits = !isLeftOver && baseWorkload(settings.value.workload) === base;
  return fits ? settings.value : latest.get(base);
}
