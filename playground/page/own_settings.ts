/** Remembers how the user's own nodes were run, so that neither lessons nor other workloads replace it. */
import { effect } from "@preact/signals";
import type { LinkedRun } from "../../lib/testing/sim/mod.ts";
import { baseOf } from "../runs.ts";
import { ownLesson } from "./links.ts";
import { lesson, settings } from "./model.ts";

/** The latest runs of the user's own nodes, by workload. */
const latest = new Map<string, LinkedRun>();
effect(() => {
  const { source, workload } = settings.value;
  if (source === undefined || ownLesson.value !== undefined) return;
  latest.set(baseOf(workload), settings.value);
});

/**
 * Returns the run to repeat with the user's code: the current one, or the latest one
 * of such code before another workload or a lesson that is closed.
 *
 * @param from The id of the lesson whose code it was at first.
 */
export function settingsFor(
  workload: string,
  from: string | undefined,
): LinkedRun | undefined {
  const name = baseOf(workload);
  const { value: own } = ownLesson;
  if (own && !lesson.value && own.id !== from) return latest.get(name);
  return baseOf(settings.value.workload) === name
    ? settings.value
    : latest.get(name);
}
