/** The specification against which a history is checked for linearizability. */
import { copyData } from "../../../util/copy_data.ts";
import { requireSync } from "../../../util/require_sync.ts";
import type { HistoryEntry } from "../history.ts";

/**
 * The behaviour of an object when operations are applied one at a time. The methods
 * must be synchronous: a promise causes a `TypeError`.
 */
export interface SequentialModel<State> {
  /** The initial state. */
  initial: State;
  /**
   * Applies an operation.
   *
   * @param state A copy of the state before the operation, which the method may
   * change and return. An instance of your own class is not copied: don't change it.
   * @param entry The operation. Its result is meaningful only if its status is "ok".
   * @returns The next state, or `undefined` if the result is impossible in `state`.
   */
  step(state: State, entry: HistoryEntry): State | undefined;
  /**
   * Whether a failure reveals something about the state, as a "key does not exist"
   * error does. If so, the checker passes the failed operation to {@linkcode
   * SequentialModel.step}. By default, failed operations are ignored.
   *
   * @param entry An operation with status "fail".
   */
  constrainsState?(entry: HistoryEntry): boolean;
  /**
   * Whether an operation never changes the state. Identifying read-only operations
   * speeds up the search considerably. By default, no operation is read-only.
   */
  isReadOnly?(entry: HistoryEntry): boolean;
}

/** Calls a model's `step` with a copy, because the search returns to earlier states. */
export function step<State>(
  model: SequentialModel<State>,
  state: State,
  entry: HistoryEntry,
): State | undefined {
  return requireSync(model.step(copyData(state), entry), "model.step");
}

/** Calls a model's `constrainsState`. */
export function constrainsState<State>(
  model: SequentialModel<State>,
  entry: HistoryEntry,
): boolean {
  const result = model.constrainsState?.(entry);
  return requireSync(result, "model.constrainsState") ?? false;
}

/** Calls a model's `isReadOnly`. */
export function isReadOnly<State>(
  model: SequentialModel<State>,
  entry: HistoryEntry,
): boolean {
  const result = model.isReadOnly?.(entry);
  return requireSync(result, "model.isReadOnly") ?? false;
}
