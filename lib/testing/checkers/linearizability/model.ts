/** The specification against which a history is checked for linearizability. */
import type { HistoryEntry } from "../history.ts";

/** The behaviour of an object when operations happen one after the other. */
export interface SequentialModel<State> {
  /** The initial state. */
  initial: State;
  /**
   * Applies an operation.
   *
   * @param state The state before the operation.
   * @param entry The operation. Its result counts only if its status is "ok".
   * @returns The state after it, or `undefined` if the result is impossible in this state.
   */
  step(state: State, entry: HistoryEntry): State | undefined;
  /**
   * Whether a failed operation is possible only in some states, such as a read of
   * a key that does not exist. The checker then passes it to
   * {@linkcode SequentialModel.step}. By default it ignores failed operations.
   *
   * @param entry An operation with status "fail".
   */
  constrainsState?(entry: HistoryEntry): boolean;
  /**
   * Whether an operation never changes the state. This makes the search much
   * shorter. By default any operation may change it.
   */
  isReadOnly?(entry: HistoryEntry): boolean;
  /**
   * The old name of {@linkcode SequentialModel.constrainsState}.
   *
   * @deprecated Use `constrainsState`.
   * @param entry An operation with status "fail".
   */
  tells?(entry: HistoryEntry): boolean;
  /**
   * The old name of {@linkcode SequentialModel.isReadOnly}.
   *
   * @deprecated Use `isReadOnly`.
   */
  looks?(entry: HistoryEntry): boolean;
}

/** Calls a model's `constrainsState`, under either of its names. */
export function constrainsState<State>(
  model: SequentialModel<State>,
  entry: HistoryEntry,
): boolean {
  return model.tells?.(entry) ?? model.constrainsState?.(entry) ?? false;
}

/** Calls a model's `isReadOnly`, under either of its names. */
export function isReadOnly<State>(
  model: SequentialModel<State>,
  entry: HistoryEntry,
): boolean {
  return model.looks?.(entry) ?? model.isReadOnly?.(entry) ?? false;
}
