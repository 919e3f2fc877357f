/** Errors of operations that were cancelled because the node was closing. */
import { ErrorCode, RpcError } from "./errors.ts";

/** All errors of this kind. */
const all = new WeakSet<object>();

/**
 * Creates the error of an operation that a closing node cancels.
 *
 * @param what The operation, such as "RPC".
 */
export function shuttingDown(what: string): RpcError {
  const text = `${what} cancelled: the node is shutting down`;
  return remembered(Object.freeze(new RpcError(ErrorCode.crash, text)));
}

/**
 * Copies an error that several callbacks share, and that is therefore frozen. A
 * promise rejects with an error of its own.
 */
export function own(error: RpcError): RpcError {
  if (!Object.isFrozen(error)) return error;
  const copy = new RpcError(error.code, error.message, error); // with its cause
  return all.has(error) ? remembered(copy) : copy;
}

/** Whether an operation failed only because its node was closing. */
export function isShutDown(error: unknown): boolean {
  try {
    return comesFromShutDown(error);
  } catch { // reading the error or one of its causes throws
    return false;
  }
}

function comesFromShutDown(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (all.has(error)) return true;
  const { cause } = error;
  return cause instanceof AggregateError
    ? cause.errors.length > 0 && cause.errors.every(comesFromShutDown)
    : comesFromShutDown(cause);
}

function remembered(error: RpcError): RpcError {
  all.add(error);
  return error;
}
