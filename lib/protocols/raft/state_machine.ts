/** The interface of a replicated state machine. */

/**
 * A state machine that a `Replica` replicates. Commands, queries, results and
 * states are JSON values. The replica copies each of them, so the machine may keep
 * and change any object that it gets or returns. All methods must be synchronous.
 */
export interface StateMachine<Command, Query> {
  /**
   * Applies a command and returns its result. It must be deterministic: its
   * effect and result may depend only on the command and the state. Nothing else
   * may change the state, except `restore`.
   *
   * To refuse a command, throw an {@linkcode RpcError} without changing the
   * state. The caller gets an error with the same code, text and details. Other
   * errors are logged as failures, and the caller gets error 13.
   */
  apply(command: Command): unknown;
  /**
   * Answers a query without changing the state. The result may depend only on the
   * query and the state.
   */
  read(query: Query): unknown;
  /**
   * Returns the whole state without changing it, for a snapshot. It may add fields
   * that `restore` ignores, and may list a set's items in any order.
   */
  save(): unknown;
  /**
   * Replaces the state.
   *
   * @param state A state that {@linkcode StateMachine.save} returned, on this
   * node or another one.
   */
  restore(state: unknown): void;
}
