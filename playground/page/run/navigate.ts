/** Moves a paused run by single steps, or through all of it. */
import { isReplicated } from "../../runs.ts";
import { isHeld, notice, playing, recipe } from "../model.ts";
import { remote } from "./connection.ts";
import {
  finishSeeking,
  isLoaded,
  showFailure,
  showWhenReady,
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
  const isDecision = goal === "decision" && isReplicated(recipe.value);
  isHeld.value = false;
  if (!await isLoaded()) return;
  // The run may be on its way to an earlier time.
  if (direction === "back") await finishSeeking();
  playing.value = false;
  notice.value = undefined;
  await showWhenReady(remote.call(direction, isDecision));
  showViolationHere();
}

/** Returns the hash of the whole run; `undefined` if the run fails. */
export async function wholeHash(): Promise<string | undefined> {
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
 * @param forMs The time limit, in ms.
 * @returns Whether there is one. If not, the run is at its start.
 */
export async function goToFirstViolation(forMs: number): Promise<boolean> {
  const found = await showWhenReady(remote.call("survey", forMs));
  return found !== undefined && found.broken.length > 0;
}
