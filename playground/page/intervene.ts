/** Makes, replaces and undoes the user's changes to the run. */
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
  isReplaced,
  notice,
  playing,
  reachedMs,
  recipe,
  undoStack,
  violations,
  withoutChange,
} from "./model.ts";
import { SessionError } from "./remote.ts";
import { remote, trackRun } from "./run/connection.ts";
import { isLoaded, load, show, showFailure } from "./run/frames.ts";
import { extend, interrupt } from "./run/play.ts";

function currentMs(): number {
  return frame.value?.nowMs ?? 0;
}

/**
 * Makes an intervention at the current time.
 *
 * @param isTry Whether to show no error if it is not possible any more.
 * @returns Whether it was possible.
 */
export async function intervene(
  action: InterventionAction,
  isTry = false,
): Promise<boolean> {
  const wasPlaying = interrupt();
  if (!await isLoaded()) return false;
  if (currentMs() >= activeUntil(recipe.value.options)) await extend();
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
    else if (!isTry) notice.value = { tone: "bad", text: error.message };
    playing.value = wasPlaying;
    return false;
  }
}

/** Forgets the future that an intervention has replaced, and makes it possible to undo. */
function showIntervened({ frame: next, interventions: all }: Intervened): void {
  const { nowMs } = next;
  violations.value = violations.value.filter(({ atMs }) => atMs <= nowMs);
  reachedMs.value = nowMs;
  const [previous, latest] = all.filter(({ atMs = 0 }) => atMs <= nowMs)
    .slice(-2);
  // The list shows these two as one change, so they are undone together.
  const continuesChange = undoStack.value.length > 0 &&
    isReplaced(previous, latest);
  if (!continuesChange) {
    undoStack.value = [...undoStack.value, interventions.value];
  }
  interventions.value = all;
  show(next);
}

/**
 * Replaces all interventions, returns to the current time, and goes on if the run was playing.
 *
 * @returns Whether they are possible. If not, the run stays as it was.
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
  // The same number of steps may now lead elsewhere, so the run returns to the time.
  if (await load({ atMs: currentMs() }, { changes }) === undefined) {
    violations.value = before.violations;
    reachedMs.value = before.reachedMs;
    await writeAddress(interventions.value);
    return false;
  }
  undoStack.value = [...undoStack.value, before.interventions];
  if (wasPlaying && notice.value === undefined) playing.value = true;
  return true;
}

/** Undoes the user's last edit of the interventions. After a reload, it removes the last one so far. */
export async function undo(): Promise<void> {
  const history = undoStack.value;
  const restored = history.at(-1) ?? withoutLastChange();
  if (await changeInterventions(restored)) {
    undoStack.value = history.slice(0, -1);
  }
}

function withoutLastChange(): Intervention[] {
  const all = interventions.value;
  const last = all.findLastIndex(({ atMs = 0 }) => atMs <= currentMs());
  return withoutChange(all, last);
}
