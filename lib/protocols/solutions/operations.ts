/** The operations of Maelstrom's transactions. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { type Body, show } from "../../core/rpc/message.ts";

/**
 * A read ("r"), or a write of type `F`. Maelstrom calls an operation's type `f`,
 * for "function".
 */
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
    if (isOperation(operation, write)) continue;
    const actual = JSON.stringify(operation);
    throw malformed(
      `an operation must be ["r", key, null] or ["${write}", key, value], got ${actual}`,
    );
  }
  return txn;
}

function isOperation(value: unknown, write: string): boolean {
  if (!Array.isArray(value) || value.length !== 3) return false;
  const type: unknown = value[0];
  return type === "r" || type === write;
}

function malformed(text: string): RpcError {
  return new RpcError(ErrorCode.malformedRequest, `txn: ${text}`);
}
