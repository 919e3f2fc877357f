/** Errors of requests to a replicated state machine. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import type { AnyNode } from "../../core/node/node.ts";

/**
 * Creates a definite error: the command was not applied and never will be.
 *
 * @param text The reason.
 * @param details Further fields of the error reply.
 */
export function notApplied(text: string, details: object = {}): RpcError {
  return new RpcError(ErrorCode.temporarilyUnavailable, text, { details });
}

/**
 * Creates an indefinite error: the command may have been applied, or may be later.
 *
 * @param text The reason.
 */
export function maybeApplied(text: string): RpcError {
  return new RpcError(ErrorCode.timeout, text);
}

/**
 * Makes the node log an error and count it in its statistics. The error is thrown
 * from a timer callback, where the node catches it, so the caller is not
 * interrupted.
 */
export function logFailure(node: AnyNode, error: unknown): void {
  node.after(1, () => {
    throw error;
  });
}
