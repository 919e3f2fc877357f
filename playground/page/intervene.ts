/**
 * Makes, replaces and undoes interventions: the user's changes to the run, such
 * as crashing a node or dropping a message.
 */
import type {
  Intervention,
  InterventionAction,
} from "../../lib/testing/sim/mod.ts";
import type { Intervened } from "../protocol.ts";
import { activeUntil } from "../runs.ts";
import { writeAddress } from "./links.ts";
import {
  frame,
  interventions,
  notice,
  playing,
  reachedMs,
  recipe,
  undoStack,
  violations,
} from "./model.ts";
import { isReplaced, withoutChange } from "./replaced_changes.ts";
import { SessionError } from "./remote.ts";
import { remote, trackRun } from "./run/connection.ts";
import { load, show, showFailure, waitUntilLoaded } from "./run/frames.ts";
import { extend, interrupt } from "./run/play.ts";

function currentMs(): number {
  return frame.value?.nowMs ?? 0;
}

/**
 * Makes an intervention at the current time.
 *
 * @param options.isQuiet Whether to show no error if the intervention is not
 * possible any more.
 * @returns Whether the intervention was made.
 */
export async function intervene(
  action: InterventionAction,
  { isQuiet = false } = {},
): Promise<boolean> {
  const wasPlaying = interrupt();
  if (!await waitUntilLoaded()) return false;
  // Interventions are only possible while clients send requests.
  if (currentMs() >= activeUntil(recipe.value.options)) await extend();
  // The user may open another run while the worker is busy.
  const isCurrent = trackRun();
  try {
    const result = await remote.call("intervene", action);
    if (!isCurrent()) return false;
    showIntervened(result);
    playing.value = wasPlaying && !result.frame.ended;
    return true;
  } catch (error) {
    if (!isCurrent()) return false;
    if (!(error instanceof SessionError)) await showFailure(error);
    else if (!isQuiet) notice.value = { tone: "bad", text: error.message };
    playing.value = wasPlaying;
    return false;
  }
}

/**
 * Shows the result of an intervention, discards what was known about the run's
 * later course, and adds an entry to the undo stack.
 */
function showIntervened({ frame: next, interventions: all }: Intervened): void {
  const { nowMs } = next;
  violations.value = violations.value.filter(({ atMs }) => atMs <= nowMs);
  reachedMs.value = nowMs;
  const past = all.filter(({ atMs = 0 }) => atMs <= nowMs);
  // Two partitions at the same time appear as one change in the list, so they
  // are undone together.
  const continuesChange = undoStack.value.length > 0 &&
    isReplaced(past.at(-2), past.at(-1));
  if (!continuesChange) {
    undoStack.value = [...undoStack.value, interventions.value];
  }
  interventions.value = all;
  show(next);
}

/**
 * Replaces all interventions, and runs the simulation again up to the current
 * time. A run that was playing continues to play.
 *
 * @returns Whether the interventions were possible. If not, the run stays as it
 * was.
 */
export async function changeInterventions(
  changes: readonly Intervention[],
): Promise<boolean> {
  const wasPlaying = playing.value;
  playing.value = false;
  const before = {
    interventions: interventions.value,
    violations: violations.value,
    reachedMs: reachedMs.value,
  };
  // Return to the same time rather than to the same step, because other
  // interventions change the number of steps.
  const loaded = await load({ atMs: currentMs() }, { changes });
  if (loaded === undefined) {
    violations.value = before.violations;
    reachedMs.value = before.reachedMs;
    await writeAddress(interventions.value);
    return false;
  }
  undoStack.value = [...undoStack.value, before.interventions];
  // If the new run shows a notice, it stays paused so that the user can read it.
  if (wasPlaying && notice.value === undefined) playing.value = true;
  return true;
}

/**
 * Undoes the user's last edit of the interventions. A reload empties the undo
 * stack; then this removes the last intervention up to the current time.
 */
export async function undo(): Promise<void> {
  const stack = undoStack.value;
  const restored = stack.at(-1) ?? withoutLastChange();
  if (await changeInterventions(restored)) {
    // This also discards the entry that `changeInterventions` has just added.
    undoStack.value = stack.slice(0, -1);
  }
}

function withoutLastChange(): Intervention[] {
  const all = interventions.value;
  const last = all.findLastIndex(({ atMs = 0 }) => atMs <= currentMs());
  // If all interventions are still to come, the final one is removed.
  return last === -1 ? all.slice(0, -1) : withoutChange(all, last);
}
