/** Makes, replaces and undoes the user's changes to the run. */
import type {
  Intervention,
  InterventionAction,
} from "../../lib/testing/sim/mod.ts";
import { activeUntil } from "../runs.ts";
import { writeAddress } from "./links.ts";
import {
  changesUntil,
  earlier,
  frame,
  interventions,
  isReplaced,
  notice,
  playing,
  reachedMs,
  recipe,
  violations,
  withoutChange,
} from "./model.ts";
import { SessionError } from "./remote.ts";
import {
  currentRun,
  extend,
  failed,
  interrupt,
  isLoaded,
  load,
  remote,
  show,
} from "./run.ts";

/**
 * Makes an intervention at the current time.
 *
 * @param isTry Whether to ignore that it is not possible any more.
 * @returns Whether it was possible.
 */
export async function intervene(
  action: InterventionAction,
  isTry = false,
): Promise<boolean> {
  const wasPlaying = interrupt();
  if (!await isLoaded()) return false;
  if ((frame.value?.nowMs ?? 0) >= activeUntil(recipe.value.options)) {
    await extend();
  }
  const isCurrent = currentRun();
  try {
    const made = await remote.call("intervene", action);
    if (!isCurrent()) return false;
    const { frame: next } = made;
    violations.value = violations.value.filter(({ atMs }) =>
      atMs <= next.nowMs
    );
    reachedMs.value = next.nowMs;
    const [before, last] = made.interventions.filter(({ atMs = 0 }) =>
      atMs <= next.nowMs
    ).slice(-2);
    // They are one change in the list, so they are undone together.
    if (earlier.value.length === 0 || !isReplaced(before!, last)) {
      earlier.value = [...earlier.value, interventions.value];
    }
    interventions.value = made.interventions;
    show(next, "now");
    playing.value = wasPlaying && !next.ended;
    return true;
  } catch (error) {
    if (!isCurrent()) return false;
    if (!(error instanceof SessionError)) await failed(error);
    else if (!isTry) notice.value = { tone: "bad", text: error.message };
    playing.value = wasPlaying;
    return false;
  }
}

/**
 * Replaces all interventions, returns to the current time, and goes on if the run was playing.
 *
 * @returns Whether they are possible. If not, the run stays as it was.
 */
export async function changeInterventions(
  next: readonly Intervention[],
): Promise<boolean> {
  const wasPlaying = playing.value;
  playing.value = false;
  const before = interventions.value;
  const [known, reached] = [violations.value, reachedMs.value];
  // Steps may have changed, so it returns to the time.
  const made = await load({ atMs: frame.value?.nowMs ?? 0 }, next);
  if (made === undefined) {
    violations.value = known;
    reachedMs.value = reached;
    await writeAddress(interventions.value);
  } else {
    earlier.value = [...earlier.value, before];
    if (wasPlaying && notice.value === undefined) playing.value = true;
  }
  return made !== undefined;
}

/** Undoes what the user did last to the interventions, or the last one before a reload. */
export async function undo(): Promise<void> {
  const all = earlier.value;
  const done = interventions.value;
  const last = done.lastIndexOf(changesUntil(frame.value?.nowMs ?? 0).at(-1)!);
  if (!await changeInterventions(all.at(-1) ?? withoutChange(done, last))) {
    return;
  }
  earlier.value = all.slice(0, -1);
}
