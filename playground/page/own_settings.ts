/** Remembers how the user's own nodes were run, so that neither lessons nor other workloads replace it. */
import { effect } from "@preact/signals";
import type { LinkedRun } from "../../lib/testing/sim/mod.ts";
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
 * Returns the run to repeat with the user's code. That is the current run, unless it has
 * another workload or is left over from an unrelated lesson. Then it is the latest run
 * of the user's own code with this workload.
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
