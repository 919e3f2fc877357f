/** The operations of Maelstrom's transactions. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { type Body, show } from "../../core/rpc/message.ts";

/** An operation: a read, or a write of type `F`. */
export type Operation<F extends string> = [
  f: "r" | F,
  key: unknown,
  value: unknown,
];

/**
 * Returns the operations of a `txn` request. It checks all of them, so that an
 * invalid transaction has no effect.
 *
 * @param write The type of the workload's writes, such as "append".
 * @throws {RpcError} The request has no valid list of operations.
 */
export function readOperations<F extends string>(
  body: Body,
  write: F,
): Operation<F>[] {
  const { txn } = body;
  if (!Array.isArray(txn)) {
    throw malformed(`'txn' must be a list of operations, got ${show(txn)}`);
  }
  for (const operation of txn) {
    const isValid = Array.isArray(operation) && operation.length === 3 &&
      (operation[0] === "r" || operation[0] === write);
    if (isValid) continue;
    const actual = JSON.stringify(operation);
    throw malformed(
      `an operation must be ["r", key, null] or ["${write}", key, value], got ${actual}`,
    );
  }
  return txn;
}

function malformed(text: string): RpcError {
  return new RpcError(ErrorCode.malformedRequest, `txn: ${text}`);
}
