/** Finds the steps at which the buttons for single steps stop: events, or decisions of Raft. */
import type { Snapshot } from "../../lib/testing/sim/mod.ts";
import { hasDecided } from "./raft_step.ts";
import type { ShownRun } from "./shown_run.ts";

/** The maximum number of steps without an event that a single step passes over. */
const MOST_SILENT = 100;
/** The same for steps without a decision. */
const MOST_UNDECIDED = 500;

/** Goes to the next event or decision. Returns the state one step before it. */
export async function stepOn(
  run: ShownRun,
  isDecision: boolean,
): Promise<Snapshot> {
  const from = run.state;
  const hasHappened = (to: Snapshot) =>
    isDecision
      ? hasDecided(from, to, run.playback.trace)
      : to.events !== from.events;
  const last = from.steps + (isDecision ? MOST_UNDECIDED : MOST_SILENT);
  let before: Snapshot;
  let state = from;
  do {
    before = state;
    await run.goTo({ step: state.steps + 1 });
    state = run.state;
  } while (!hasHappened(state) && !state.over && state.steps < last);
  return before;
}

/** Returns the last step with an event before the current one. */
export function eventBefore(run: ShownRun): number {
  let step = Math.max(0, run.state.steps - 1);
  while (step > 0 && run.isSilent(step)) step--;
  return step;
}

/** Returns the last step with a decision before the current one. It goes back to find it. */
export async function decisionBefore(run: ShownRun): Promise<number> {
  const stateAfter = async (step: number) => {
    await run.goTo({ step });
    return run.state;
  };
  const { steps } = run.state;
  const first = Math.max(0, steps - MOST_UNDECIDED);
  for (let step = steps - 1; step > first; step--) {
    const after = await stateAfter(step);
    const before = await stateAfter(step - 1);
    if (hasDecided(before, after, run.playback.trace)) return step;
  }
  return first;
}
