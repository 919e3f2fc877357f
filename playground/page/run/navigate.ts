/**
 * Moves a paused run: by single steps, to a Raft node's next decision, or to
 * the first violation of a check.
 */
import { isReplicated } from "../../runs.ts";
import { isHeld, notice, playing, recipe } from "../model.ts";
import { remote } from "./connection.ts";
import {
  finishSeeking,
  showFailure,
  showWhenReady,
  waitUntilLoaded,
} from "./frames.ts";
import { showViolationHere } from "./notices.ts";

/** Pauses, and goes one step forward. */
export function step(): Promise<void> {
  return move("step", "event");
}

/** Pauses, and goes to the next step in which a node of Gyre's Raft decides something. */
export function stepToDecision(): Promise<void> {
  return move("step", "decision");
}

/** Pauses, and goes one step back. */
export function back(): Promise<void> {
  return move("back", "event");
}

/** Pauses, and goes back to the last decision of a node of Gyre's Raft. */
export function backToDecision(): Promise<void> {
  return move("back", "decision");
}

async function move(
  direction: "step" | "back",
  goal: "event" | "decision",
): Promise<void> {
  // Only Gyre's Raft reports decisions, so other runs move by events.
  const isDecision = goal === "decision" && isReplicated(recipe.value);
  isHeld.value = false;
  if (!await waitUntilLoaded()) return;
  // Let a pending seek finish, so that the step back starts from its target.
  if (direction === "back") await finishSeeking();
  playing.value = false;
  notice.value = undefined;
  await showWhenReady(remote.call(direction, isDecision));
  showViolationHere();
}

/**
 * Pauses, simulates the whole run, and returns the hash of its trace. Returns
 * `undefined` if the run fails.
 */
export async function computeRunHash(): Promise<string | undefined> {
  playing.value = false;
  try {
    return await remote.call("hash");
  } catch (error) {
    await showFailure(error);
    return undefined;
  }
}

/**
 * Looks for a violation in the whole run, and goes to it.
 *
 * @param forMs The time limit for the search, in ms.
 * @returns Whether a violation was found. If not, the run is at its start.
 */
export async function goToFirstViolation(forMs: number): Promise<boolean> {
  const frame = await showWhenReady(remote.call("survey", forMs));
  return frame !== undefined && frame.broken.length > 0;
}
