/**
 * A depth-first search for an order of concurrent operations that explains
 * their results.
 */
import { canonical } from "../../../util/canonical.ts";
import { describeLostContents } from "../../../util/lost_contents.ts";
import type { Finding, HistoryEntry } from "../history.ts";
import { isReadOnly, type SequentialModel, step } from "./model.ts";
import { type Call, NEVER, Timeline } from "./timeline.ts";

/** The result of a search. */
export interface LinearizabilityResult {
  /** The verdict, which is "unknown" if the search reached its step limit. */
  outcome: Finding["outcome"];
  /** The number of steps that the search took. */
  steps: number;
  /**
   * The operation that could not be linearized at the search's deepest dead end.
   * It is `undefined` if the search passed, or if its last attempt met no dead end.
   */
  stuckAt: HistoryEntry | undefined;
}

/** The order in which the search tries the operations that may come next. */
type Strategy = "earliest-start" | "earliest-end";

/**
 * A point at which the search picks the next operation, and to which it can
 * backtrack.
 */
interface ChoicePoint<State> {
  state: State;
  /**
   * The remaining operation with the earliest end. It is `undefined` if no remaining
   * operation has a known outcome.
   */
  firstToEnd: HistoryEntry | undefined;
  /** The operations that may be linearized next, in the order to try them. */
  candidates: Call[];
  nextCandidateIndex: number;
}

const STRATEGIES: readonly Strategy[] = ["earliest-start", "earliest-end"];
/** The number of steps that each strategy may take in the first round. */
const INITIAL_STEP_BUDGET = 1000;
const BUDGET_GROWTH_FACTOR = 10;

/**
 * Searches for a linearization. One strategy may need millions of steps where the
 * other needs hundreds, so the strategies alternate. Each attempt starts from
 * scratch, and each round has a larger step budget.
 */
export function searchLinearization<State>(
  history: readonly HistoryEntry[],
  model: SequentialModel<State>,
  maxSteps: number,
): LinearizabilityResult {
  let steps = 0;
  for (let budget = INITIAL_STEP_BUDGET;; budget *= BUDGET_GROWTH_FACTOR) {
    for (const strategy of STRATEGIES) {
      const limit = Math.min(budget, maxSteps - steps);
      const result = searchWithStrategy(history, model, strategy, limit);
      steps += result.steps;
      if (result.outcome !== "unknown" || steps >= maxSteps) {
        return { ...result, steps };
      }
    }
  }
}

/**
 * Builds a linearization one operation at a time, and backtracks when the model
 * rejects every candidate. The timeline holds the operations not yet linearized.
 */
function searchWithStrategy<State>(
  history: readonly HistoryEntry[],
  model: SequentialModel<State>,
  strategy: Strategy,
  maxSteps: number,
): LinearizabilityResult {
  const timeline = new Timeline(history);
  /**
   * Caches each explored combination of linearized operations and resulting state.
   * Reaching the same combination in a different order can't lead to a new result.
   */
  const visited = new Set<string>();
  const path: { choice: ChoicePoint<State>; taken: Call }[] = [];
  let choice = createChoicePoint(timeline, model.initial, model, strategy);
  // The dead end with the longest path is the one to report.
  let stuckAt: HistoryEntry | undefined;
  let stuckDepth = 0;

  for (let steps = 0;; steps++) {
    // Operations with an unknown outcome need not have happened.
    const isComplete = choice.firstToEnd === undefined;
    if (isComplete) return { outcome: "pass", steps, stuckAt: undefined };
    if (steps >= maxSteps) return { outcome: "unknown", steps, stuckAt };

    const call = choice.candidates[choice.nextCandidateIndex];
    if (call) {
      choice.nextCandidateIndex++;
      const state = step(model, choice.state, call.entry);
      if (state === undefined) continue;
      const key = `${timeline.keyAfterRemoving(call)} ${keyOf(state)}`;
      if (visited.has(key)) continue;
      visited.add(key);
      path.push({ choice, taken: call });
      timeline.remove(call);
      choice = createChoicePoint(timeline, state, model, strategy);
    } else {
      // No candidate is left, so undo the last choice.
      const isDeepestDeadEnd = stuckAt === undefined ||
        path.length > stuckDepth;
      if (isDeepestDeadEnd) {
        stuckDepth = path.length;
        stuckAt = choice.firstToEnd;
      }
      const last = path.pop();
      if (last === undefined) return { outcome: "fail", steps, stuckAt };
      timeline.restore(last.taken);
      choice = last.choice;
    }
  }
}

/**
 * Returns a text that only equal states share.
 *
 * @throws {TypeError} JSON would hide a part of the state, so that the search would
 * skip states that it has never seen.
 */
function keyOf(state: unknown): string {
  const json = canonical(state);
  const problem = describeLostContents(state, "state");
  if (problem === undefined) return json;
  throw new TypeError(`Cannot compare the model's states as ${problem}`);
}

/**
 * Collects the candidates for the next operation. An operation qualifies if it
 * starts no later than the earliest end of a remaining operation.
 */
function createChoicePoint<State>(
  timeline: Timeline,
  state: State,
  model: SequentialModel<State>,
  strategy: Strategy,
): ChoicePoint<State> {
  let candidates: Call[] = [];
  let link = timeline.first;
  while (link?.kind === "call") {
    candidates.push(link);
    link = link.next;
  }
  const firstReturn = link;
  const hasKnownEnd = firstReturn !== undefined && firstReturn.time < NEVER;
  const firstToEnd = hasKnownEnd ? firstReturn.entry : undefined;

  // A read-only operation doesn't change the state. If the model accepts such an
  // operation now, it is safe to linearize it without trying the other candidates.
  const readOnlyCall = candidates.find(({ entry }) =>
    isReadOnly(model, entry) && step(model, state, entry) !== undefined
  );
  if (readOnlyCall) {
    candidates = [readOnlyCall];
  } else if (strategy === "earliest-end") {
    // Only this strategy needs a sort, because the timeline lists calls by start time.
    candidates.sort(compareByEndTime);
  }
  return { state, firstToEnd, candidates, nextCandidateIndex: 0 };
}

function compareByEndTime(a: Call, b: Call): number {
  // Two ends at `NEVER` give `NaN`, which `sort` treats as a tie.
  return a.end.time - b.end.time;
}
