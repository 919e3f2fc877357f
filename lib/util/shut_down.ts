/** Errors for operations that are cancelled because the node is shutting down. */
import { ErrorCode, RpcError } from "./errors.ts";

/** Tracks shutdown errors, which otherwise look like any `ErrorCode.crash` error. */
const shutdownErrors = new WeakSet<Error>();

/**
 * Creates the error for an operation that is cancelled by shutdown. The error is
 * frozen, so that many callbacks can safely share it.
 *
 * @param operation The operation, such as "RPC".
 */
export function createShutdownError(operation: string): RpcError {
  const text = `${operation} cancelled: the node is shutting down`;
  const error = Object.freeze(new RpcError(ErrorCode.crash, text));
  shutdownErrors.add(error);
  return error;
}

/**
 * Returns a mutable copy of a frozen error, or the error itself if it isn't frozen.
 * Callbacks share frozen errors, but each promise must reject with its own
 * instance. The copy of a shutdown error is also a shutdown error.
 */
export function copyIfFrozen(error: RpcError): RpcError {
  if (!Object.isFrozen(error)) return error;
  // Passing the original as the options copies its `cause` and `details`.
  const copy = new RpcError(error.code, error.message, error);
  if (shutdownErrors.has(error)) shutdownErrors.add(copy);
  return copy;
}

/**
 * Whether an operation failed only because its node was shutting down. Follows the
 * chain of causes. If a cause is an `AggregateError`, all of its errors must be due
 * to the shutdown.
 */
export function isShutdownError(error: unknown): boolean {
  try {
    return isCausedByShutdown(error);
  } catch { // reading the error or one of its causes throws
    return false;
  }
}

function isCausedByShutdown(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (shutdownErrors.has(error)) return true;
  const { cause } = error;
  if (cause instanceof AggregateError) {
    return cause.errors.length > 0 && cause.errors.every(isCausedByShutdown);
  }
  return isCausedByShutdown(cause);
}
