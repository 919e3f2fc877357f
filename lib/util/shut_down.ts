/** Errors of operations that were cancelled because the node was closing. */
import { ErrorCode, RpcError } from "./errors.ts";

/** Users see these as ordinary errors with code 13, so only this set identifies them. */
const shutDownErrors = new WeakSet<object>();

/**
 * Creates the error of an operation that a closing node cancels.
 *
 * @param operation The operation, such as "RPC".
 */
export function createShutdownError(operation: string): RpcError {
  const text = `${operation} cancelled: the node is shutting down`;
  const error = Object.freeze(new RpcError(ErrorCode.crash, text));
  shutDownErrors.add(error);
  return error;
}

/**
 * Returns an error that the caller may change. Callbacks share frozen errors, which
 * this copies, because each promise must reject with an error of its own.
 */
export function copyIfFrozen(error: RpcError): RpcError {
  if (!Object.isFrozen(error)) return error;
  // Passing the original as the options copies its `cause` and `details`.
  const copy = new RpcError(error.code, error.message, error);
  if (shutDownErrors.has(error)) shutDownErrors.add(copy);
  return copy;
}

/** Whether an operation failed only because its node was closing. */
export function isShutdownError(error: unknown): boolean {
  try {
    return comesFromShutDown(error);
  } catch { // reading the error or one of its causes throws
    return false;
  }
}

function comesFromShutDown(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (shutDownErrors.has(error)) return true;
  const { cause } = error;
  if (cause instanceof AggregateError) {
    return cause.errors.length > 0 && cause.errors.every(comesFromShutDown);
  }
  return comesFromShutDown(cause);
}
