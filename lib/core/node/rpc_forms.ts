/** The two forms of `node.rpc`, and the repair of other calls, so that no callback is lost. */
import { CallForm, FUNCTION, isOptions } from "../../util/call_form.ts";
import { MAX_DELAY_MS } from "../../util/clock.ts";
import { isInRange } from "../../util/check_range.ts";
import type { RpcError } from "../../util/errors.ts";
import { isObject } from "../../util/is_object.ts";
import { mistakesOf } from "../../util/mistakes.ts";
import type { Body } from "../rpc/message.ts";
import type { RpcCallback } from "../rpc/pending_rpcs.ts";
import { BODY, DEST, OPTIONAL_RPC_OPTIONS } from "./call_forms.ts";
import type { RpcOptions } from "./call_options.ts";

const WITH_PROMISE = new CallForm(
  "node.rpc",
  ["dest", DEST, "essential"],
  ["body", BODY, "essential"],
  OPTIONAL_RPC_OPTIONS,
);

const WITH_CALLBACK = new CallForm(
  "node.rpc",
  ["dest", DEST, "essential"],
  ["body", BODY, "essential"],
  ["callback", FUNCTION, "expected"],
  OPTIONAL_RPC_OPTIONS,
);

const LATE_CALLBACK =
  `the callback must be the third argument: use ${WITH_CALLBACK.text}`;

interface Caller {
  unhandled(reason: unknown): void;
}

/** Whether a call has one of these forms. It is faster than their own check. */
export function isRightRpc(
  argumentCount: number,
  dest: unknown,
  body: unknown,
  third: unknown,
  fourth: unknown,
): boolean {
  if (argumentCount > 4 || typeof dest !== "string" || !isObject(body)) {
    return false;
  }
  if (isCallback(third)) return fourth === undefined || isOptions(fourth);
  return fourth === undefined && (third === undefined || isOptions(third));
}

/**
 * Warns of a call in another form, and makes the call that it most likely means.
 * As in a right call, the third argument decides whether the result is a promise.
 *
 * @param rpc The method that was called.
 */
export function repairRpc(
  node: Caller,
  rpc: (...args: never[]) => unknown,
  args: ArrayLike<unknown>,
): unknown {
  const [dest, body, third, ...others] = Array.from(args);
  const call = (...rest: unknown[]) =>
    Reflect.apply(rpc, node, [dest, body, ...rest]);
  if (isCallback(third)) {
    WITH_CALLBACK.check(args, node);
    return call(third, toOptions(others[0]));
  }
  const callback = others.find(isCallback);
  try {
    // A misplaced callback gets a warning of its own below.
    WITH_PROMISE.check(callback ? [dest, body] : args, node);
  } catch (error) {
    return Promise.reject(error);
  }
  const promise: Promise<Body> = call(toOptions(third));
  if (callback) {
    mistakesOf(node).warn(LATE_CALLBACK, LATE_CALLBACK);
    promise.then(
      (reply) => callback(undefined, reply),
      (error: RpcError) => callback(error, undefined),
    ).catch((error) => node.unhandled(error));
  }
  return promise;
}

/** Reads a number as the timeout, and ignores any other value that isn't options. */
function toOptions(value: unknown): RpcOptions {
  if (isOptions(value)) return value;
  return isInRange(value, 1, MAX_DELAY_MS) ? { timeoutMs: Number(value) } : {};
}

function isCallback(value: unknown): value is RpcCallback {
  return typeof value === "function";
}
