/** The interface of a replicated state machine. */
import { ErrorCode, isRpcError } from "../../util/errors.ts";
import { isThenable } from "../../util/guard.ts";
import { describeError } from "../../util/describe_error.ts";
import type { Result } from "./sessions.ts";

/**
 * A state machine that a `Replica` replicates. Commands, queries, results and
 * states are JSON values. Don't change a result after returning it.
 */
export interface StateMachine<Command, Query> {
  /**
   * Applies a command and returns its result. It must be synchronous and
   * deterministic: its effect may depend only on the command and the state.
   *
   * To refuse a command, throw an {@linkcode RpcError} without changing the
   * state. The client gets that error. Other errors are logged as failures.
   */
  apply(command: Command): unknown;
  /** Answers a query without changing the state. */
  read(query: Query): unknown;
  /** Returns the whole state, for a snapshot. */
  save(): unknown;
  /**
   * Replaces the state.
   *
   * @param state A state that {@linkcode StateMachine.save} returned, on this
   * node or another one.
   */
  restore(state: unknown): void;
}

/**
 * Runs a method of a state machine, and returns its result or its error.
 *
 * @param onFailure Called with any error other than an `RpcError`, which
 * indicates a bug in the state machine.
 */
export function captureResult(
  method: () => unknown,
  onFailure: (error: unknown) => void,
): Result {
  try {
    const value = method();
    if (!isThenable(value)) return { value };
    throw new TypeError(
      "a state machine can't be async, but it returned a promise",
    );
  } catch (error) {
    if (isRpcError(error)) return { code: error.code, text: error.message };
    onFailure(error);
    return { code: ErrorCode.crash, text: describeError(error) };
  }
}
