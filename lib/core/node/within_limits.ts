/** Keeps a user's async function from holding a call beyond its limits. */
import { MAX_DELAY_MS } from "../../util/clock.ts";
import { eitherSignal } from "../../util/either_signal.ts";
import type { RpcCaller, RpcOptions } from "./call_options.ts";

/** The result of {@linkcode awaitWithinLimits} if the time has run out. */
export const TIMED_OUT: unique symbol = Symbol("timed out");

/**
 * Waits for a promise, but no longer than `timeoutMs` and `deadline` allow. A later
 * result or rejection is ignored.
 *
 * @throws The promise's error, the signal's reason, or the error of a closing node.
 */
export async function awaitWithinLimits<T>(
  node: Pick<RpcCaller, "now" | "sleep">,
  promise: PromiseLike<T>,
  { timeoutMs = Infinity, deadline = Infinity, signal }: RpcOptions,
): Promise<T | typeof TIMED_OUT> {
  const limitMs = Math.min(timeoutMs, deadline - node.now(), MAX_DELAY_MS);
  const timer = new AbortController();
  const either = eitherSignal(timer.signal, signal);
  const timeout = node.sleep(Math.max(0, limitMs), { signal: either.signal })
    .then((): typeof TIMED_OUT => TIMED_OUT);
  try {
    return await Promise.race([promise, timeout]);
  } finally {
    timer.abort();
    either.release();
  }
}
