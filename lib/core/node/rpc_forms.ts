/**
 * Validates calls of `node.rpc` against its promise and callback signatures.
 * Malformed calls are repaired where possible, so that a misplaced callback still
 * runs.
 */
import { CallForm, FUNCTION, isOptions } from "../../util/call_form.ts";
import { MAX_DELAY_MS } from "../../util/clock.ts";
import { isInRange } from "../../util/check_range.ts";
import type { RpcError } from "../../util/errors.ts";
import { isObject } from "../../util/is_object.ts";
import { mistakeLoggerOf } from "../../util/mistakes.ts";
import type { Body } from "../rpc/message.ts";
import type { RpcCallback } from "../rpc/pending_rpcs.ts";
import { BODY, DEST, OPTIONAL_RPC_OPTIONS } from "./call_forms.ts";
import type { RpcOptions } from "./call_options.ts";
import type { SendBody } from "./handler.ts";

const PROMISE_FORM = new CallForm(
  "node.rpc",
  ["dest", DEST, "essential"],
  ["body", BODY, "essential"],
  OPTIONAL_RPC_OPTIONS,
);

const CALLBACK_FORM = new CallForm(
  "node.rpc",
  ["dest", DEST, "essential"],
  ["body", BODY, "essential"],
  ["callback", FUNCTION, "expected"],
  OPTIONAL_RPC_OPTIONS,
);

const MISPLACED_CALLBACK_WARNING =
  `the callback must be the third argument: use ${CALLBACK_FORM.text}`;

/** The node whose `rpc` method was called. */
interface Caller {
  unhandled(reason: unknown): void;
}

/** The two signatures of `node.rpc`. */
interface Rpc {
  (dest: string, body: SendBody, options: RpcOptions): Promise<Body>;
  (
    dest: string,
    body: SendBody,
    callback: RpcCallback,
    options: RpcOptions,
  ): number;
}

/** The arguments of a call whose `dest` and `body` are valid. */
type RpcArguments = [dest: string, body: SendBody, ...others: unknown[]];

/**
 * Whether the arguments match either signature. This fast path avoids
 * `CallForm.check`.
 */
export function isValidRpcCall(
  argumentCount: number,
  dest: unknown,
  body: unknown,
  third: unknown,
  fourth: unknown,
): boolean {
  if (argumentCount > 4 || typeof dest !== "string" || !isObject(body)) {
    return false;
  }
  if (isCallback(third)) return isOptionsOrAbsent(fourth);
  return fourth === undefined && isOptionsOrAbsent(third);
}

function isOptionsOrAbsent(value: unknown): boolean {
  return value === undefined || isOptions(value);
}

/**
 * Warns about a malformed call, then calls `rpc` with the arguments that were most
 * likely intended. Returns the `msg_id` if the third argument is a callback, and
 * otherwise a promise. If `dest` or `body` is invalid, the callback form throws and
 * the promise form rejects.
 *
 * @param rpc The method that was called.
 */
export function repairRpc(
  node: Caller,
  rpc: Rpc,
  args: ArrayLike<unknown>,
): number | Promise<Body> {
  // The forms below validate `dest` and `body`, but can't narrow their types.
  const [dest, body, third, ...others] = Array.from(args) as RpcArguments;
  const boundRpc = rpc.bind(node);
  if (isCallback(third)) {
    CALLBACK_FORM.check(args, node);
    return boundRpc(dest, body, third, toOptions(others[0]));
  }
  const misplacedCallback = others.find(isCallback);
  try {
    // A misplaced callback gets a warning of its own below.
    PROMISE_FORM.check(misplacedCallback ? [dest, body] : args, node);
  } catch (error) {
    return Promise.reject(error);
  }
  const promise = boundRpc(dest, body, toOptions(third));
  if (misplacedCallback) {
    attachMisplacedCallback(node, promise, misplacedCallback);
  }
  return promise;
}

/** Warns about a misplaced callback, and calls it once the RPC's promise settles. */
function attachMisplacedCallback(
  node: Caller,
  promise: Promise<Body>,
  callback: RpcCallback,
): void {
  const key = MISPLACED_CALLBACK_WARNING; // the text never varies
  mistakeLoggerOf(node).warn(key, MISPLACED_CALLBACK_WARNING);
  promise.then(
    (reply) => callback(undefined, reply),
    (error: RpcError) => callback(error, undefined),
  ).catch((error) => node.unhandled(error));
}

/**
 * Converts an argument to options. A number in the range of valid timeouts becomes
 * `timeoutMs`. Any other value that is not an options object is ignored.
 */
function toOptions(value: unknown): RpcOptions {
  if (isOptions(value)) return value;
  return isInRange(value, 1, MAX_DELAY_MS) ? { timeoutMs: Number(value) } : {};
}

function isCallback(value: unknown): value is RpcCallback {
  return typeof value === "function";
}
