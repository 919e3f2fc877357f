/** The operations of Maelstrom's transactions. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { stringifyJson } from "../../util/json.ts";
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
 * Returns the operations of a `txn` request. All operations are validated up front,
 * so that an invalid transaction has no effect.
 *
 * @param writeType The type of the workload's writes, such as "append".
 * @throws {RpcError} The request has no valid list of operations.
 */
export function readOperations<F extends string>(
  body: Body,
  writeType: F,
): Operation<F>[] {
  const { txn } = body;
  if (!Array.isArray(txn)) {
    throw malformedRequestError(
      `'txn' must be a list of operations, got ${show(txn)}`,
    );
  }
  for (const operation of txn) {
    if (isOperation(operation, writeType)) continue;
    const actual = stringifyJson(operation);
    throw malformedRequestError(
      `an operation must be ["r", key, null] or ["${writeType}", key, value], got ${actual}`,
    );
  }
  return txn;
}

function isOperation(value: unknown, writeType: string): boolean {
  if (!Array.isArray(value) || value.length !== 3) return false;
  const type: unknown = value[0];
  return type === "r" || type === writeType;
}

function malformedRequestError(text: string): RpcError {
  return new RpcError(ErrorCode.malformedRequest, `txn: ${text}`);
}
