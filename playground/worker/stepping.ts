/**
 * Finds the steps at which the buttons for single steps stop: steps that add an
 * event to the trace, or in which a Raft node decides something.
 */
import type { Snapshot } from "../../lib/testing/sim/mod.ts";
import { hasDecided } from "./raft_decision.ts";
import type { ShownRun } from "./shown_run.ts";

/** The maximum number of steps to pass over in search of an event. */
const MAX_SILENT_STEPS = 100;
/** The maximum number of steps to pass over in search of a decision. */
const MAX_UNDECIDED_STEPS = 500;

/** Goes to the next step that adds a line to the trace. */
export async function stepToEvent(run: ShownRun): Promise<void> {
  const { events } = run.state;
  await stepUntil(run, (state) => state.events !== events, MAX_SILENT_STEPS);
}

/** Goes to the next decision. Returns the state one step before it. */
export function stepToDecision(run: ShownRun): Promise<Snapshot> {
  const from = run.state;
  const isGoal = (to: Snapshot) => hasDecided(from, to, run.playback.trace);
  return stepUntil(run, isGoal, MAX_UNDECIDED_STEPS);
}

/**
 * Steps forward, at least once, until `isGoal` holds, the run ends or
 * `maxSteps` are taken. Returns the state before the last step.
 */
async function stepUntil(
  run: ShownRun,
  isGoal: (state: Snapshot) => boolean,
  maxSteps: number,
): Promise<Snapshot> {
  let before = run.state;
  const lastStep = before.steps + maxSteps;
  while (true) {
    await run.goTo({ step: before.steps + 1 });
    const { state } = run;
    if (isGoal(state) || state.over || state.steps >= lastStep) return before;
    before = state;
  }
}

/**
 * Returns the number of the last step with an event before the current step.
 */
export function eventBefore(run: ShownRun): number {
  let step = Math.max(0, run.state.steps - 1);
  while (step > 0 && run.isSilent(step)) step--;
  return step;
}

/**
 * Moves the run backwards until it finds a step with a decision, and returns
 * that step's number. The run may end up one step earlier.
 */
export async function rewindToDecision(run: ShownRun): Promise<number> {
  const stateAfter = async (step: number) => {
    await run.goTo({ step });
    return run.state;
  };
  const { steps } = run.state;
  const first = Math.max(0, steps - MAX_UNDECIDED_STEPS);
  for (let step = steps - 1; step > first; step--) {
    const after = await stateAfter(step);
    const before = await stateAfter(step - 1);
    if (hasDecided(before, after, run.playback.trace)) return step;
  }
  return first;
}
