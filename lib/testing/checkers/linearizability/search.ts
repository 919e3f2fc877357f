/** A depth-first search for an order of concurrent operations that explains their results. */
import { canonical } from "../../../util/canonical.ts";
import type { Finding, HistoryEntry } from "../history.ts";
import { isReadOnly, type SequentialModel } from "./model.ts";
import { type Call, Timeline } from "./timeline.ts";

/** The result of a search. */
export interface LinearizabilityResult {
  /** "unknown" if the search reached its limit. */
  outcome: Finding["outcome"];
  /** The number of steps of the search. */
  steps: number;
  /** The operation that the best order could not include. */
  stuckAt: HistoryEntry | undefined;
}

/** The order in which the search tries the operations that may come next. */
type Strategy = "earliest-start" | "earliest-end";

/** A point of the search at which it picks the next operation. */
interface Choice<State> {
  state: State;
  /** The remaining operation that ended first; `undefined` if only unknown outcomes remain. */
  firstToEnd: HistoryEntry | undefined;
  /** The remaining operations that had started by then, in the order to try them. */
  candidates: Call[];
  /** The number of candidates that were tried. */
  tried: number;
}

const STRATEGIES: readonly Strategy[] = ["earliest-start", "earliest-end"];
/** The number of steps that each strategy gets at first, and its growth per round. */
const FIRST_BUDGET = 1000;
const BUDGET_FACTOR = 10;

/**
 * Searches for a linearization. One strategy may need millions of steps where the
 * other needs hundreds, so they take turns with growing budgets.
 */
export function searchLinearization<State>(
  history: readonly HistoryEntry[],
  model: SequentialModel<State>,
  maxSteps: number,
): LinearizabilityResult {
  let steps = 0;
  for (let budget = FIRST_BUDGET;; budget *= BUDGET_FACTOR) {
    for (const strategy of STRATEGIES) {
      const limit = Math.min(budget, maxSteps - steps);
      const result = search(history, model, strategy, limit);
      steps += result.steps;
      if (result.outcome !== "unknown" || steps >= maxSteps) {
        return { ...result, steps };
      }
    }
  }
}

/**
 * Extends an order by one operation at a time, and backtracks when the model accepts
 * none of those that may come next. The timeline holds the remaining operations.
 */
function search<State>(
  history: readonly HistoryEntry[],
  model: SequentialModel<State>,
  strategy: Strategy,
  maxSteps: number,
): LinearizabilityResult {
  const timeline = new Timeline(history);
  /** Orders of the same operations that reach the same state need to be continued only once. */
  const visited = new Set<string>();
  const path: { choice: Choice<State>; taken: Call }[] = [];
  let choice = nextChoice(timeline, model.initial, model, strategy);
  // The dead end with the longest path is the one to report.
  let deepest = -1;
  let stuckAt: HistoryEntry | undefined;

  for (let steps = 0;; steps++) {
    // Operations with an unknown outcome need not have happened.
    const isComplete = choice.firstToEnd === undefined;
    if (isComplete) return { outcome: "pass", steps, stuckAt: undefined };
    if (steps >= maxSteps) return { outcome: "unknown", steps, stuckAt };

    const call = choice.candidates[choice.tried];
    if (call) {
      choice.tried++;
      const state = model.step(choice.state, call.entry);
      if (state === undefined) continue;
      const key = `${timeline.keyAfterRemoving(call)} ${canonical(state)}`;
      if (visited.has(key)) continue;
      visited.add(key);
      path.push({ choice, taken: call });
      timeline.remove(call);
      choice = nextChoice(timeline, state, model, strategy);
    } else {
      // No candidate is left, so undo the last choice.
      if (path.length > deepest) {
        deepest = path.length;
        stuckAt = choice.firstToEnd;
      }
      const last = path.pop();
      if (last === undefined) return { outcome: "fail", steps, stuckAt };
      timeline.restore(last.taken);
      choice = last.choice;
    }
  }
}

/** Collects the operations that may come next: those that start before any other ends. */
function nextChoice<State>(
  timeline: Timeline,
  state: State,
  model: SequentialModel<State>,
  strategy: Strategy,
): Choice<State> {
  let candidates: Call[] = [];
  let link = timeline.first;
  while (link?.kind === "call") {
    candidates.push(link);
    link = link.next;
  }
  const firstToEnd = link && link.time < Infinity ? link.entry : undefined;

  // A read-only operation leaves the state as it is. If one fits here, it is safe
  // to take it at once, without trying the alternatives.
  const readOnly = candidates.find(({ entry }) =>
    isReadOnly(model, entry) && model.step(state, entry) !== undefined
  );
  if (readOnly) candidates = [readOnly];
  else if (strategy === "earliest-end") candidates.sort(compareEnds);
  return { state, firstToEnd, candidates, tried: 0 };
}

function compareEnds(a: Call, b: Call): number {
  return a.end.time - b.end.time;
}
