/** Retries failed operations. */
import {
  checkCallOptions,
  type RetryOptions,
  type RpcCaller,
  type RpcOptions,
} from "./call_options.ts";
import {
  CallForm,
  FUNCTION,
  OPTIONAL_OPTIONS,
  optionsOrEmpty,
} from "../../util/call_form.ts";
import { MAX_DELAY_MS } from "../../util/clock.ts";
import { isInRange, quoteIfString } from "../../util/check_range.ts";
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { isThenable } from "../../util/guard.ts";
import { NODE } from "./call_forms.ts";
import { warnOfWallClock } from "./wall_clock.ts";
import { awaitWithinLimits, TIMED_OUT } from "./within_limits.ts";

export type { RetryOptions };

const RETRY_FORM = new CallForm(
  "retry",
  ["node", NODE, "essential"],
  ["attempt", FUNCTION, "essential"],
  OPTIONAL_OPTIONS,
);

/** Default values of {@linkcode RetryOptions}. */
const RETRY_DEFAULTS = {
  /** Shorter than the 5 s timeout of Maelstrom's clients. */
  totalMs: 4000,
  minDelayMs: 50,
  maxDelayMs: 2000,
} as const satisfies RetryOptions;

/** By default, retries take at most this share of the time limit of a reply. */
const SHARE_OF_REPLY_LIMIT = 0.9;

/** The lower bound of `totalMs`, and of the wait between two attempts. */
const MIN_DURATION_MS = 1;

/** The validated options of one `retry` call, with defaults applied. */
interface Policy
  extends Required<Omit<RetryOptions, keyof RpcOptions | "totalMs">> {
  /** The time by which all attempts must end, in ms on the node's clock. */
  deadline: number;
  /** The options that each attempt passes to its RPCs. */
  rpcOptions: RpcOptions;
}

/** Codes of transient errors that guarantee that the request had no effect. */
const RETRYABLE_CODES: ReadonlySet<number> = new Set<number>([
  ErrorCode.temporarilyUnavailable,
  ErrorCode.abort,
  ErrorCode.txnConflict,
]);

/**
 * Retries an operation with exponential backoff, until it succeeds or reaches the
 * limit on time or attempts.
 *
 * By default, transient definite errors are retried: 11 (temporarily unavailable),
 * 14 (aborted) and 30 (conflict). After an indefinite error, such as a timeout, the
 * attempt may have taken effect, so it is retried only if `idempotent` or
 * `readOnly` is set. If a timeout isn't retried for this reason, it becomes the
 * `cause` of a new timeout error that mentions these options.
 *
 * Rejects with the last attempt's error. If that error is definite but an earlier
 * attempt may have taken effect, it is wrapped as the `cause` of an indefinite
 * error (code 0).
 *
 * @example
 * ```ts
 * import { ErrorCode, retry, RpcError } from "@gyre/node";
 * import { TestNode } from "@gyre/node/testing";
 * import { assertEquals } from "@std/assert";
 *
 * const test = new TestNode((node) => {
 *   let busy = 2;
 *   node.on("work", (_, limits) =>
 *     retry(node, async () => {
 *       if (busy-- > 0) throw new RpcError(ErrorCode.temporarilyUnavailable, "busy");
 *       return { attempts: 3 };
 *     }, limits));
 * });
 * await test.deliver({ src: "c1", body: { type: "work", msg_id: 1 } });
 * await test.advance(150); // at most 50 ms, then at most 100 ms
 * assertEquals(test.sent()[0]?.body.attempts, 3);
 * ```
 *
 * @param node The node that sends the RPCs.
 * @param attempt Makes one attempt. It must pass its options to its RPCs, so
 * that they end in time.
 * @param options Sets the time limits, the backoff, and which errors are retried.
 * @throws {RangeError} An option is out of range.
 * @throws {TypeError} An option is unknown.
 * @throws The signal's reason, if it is aborted.
 */
export async function retry<T>(
  node: RpcCaller,
  attempt: (options: RpcOptions) => Promise<T>,
  options: RetryOptions = {},
): Promise<T> {
  RETRY_FORM.check(arguments, node);
  options = optionsOrEmpty(options);
  const policy = resolvePolicy(node, options);
  const { deadline, rpcOptions, retryIf } = policy;
  const { signal } = rpcOptions;
  const usesDefaultPolicy = !options.retryIf;
  let backoffMs = policy.minDelayMs;
  let mayHaveTakenEffect = false;
  for (let attempts = 1;; attempts++) {
    signal?.throwIfAborted();
    try {
      return await attempt({ ...rpcOptions, deadline });
    } catch (error) {
      signal?.throwIfAborted();
      const isDefinite = error instanceof RpcError && error.definite;
      const verdict = retryIf(error, isRetriedByDefault(error, policy));
      // Awaiting a plain value would reorder the node's work, and change seeded runs.
      const wantsRetry = isThenable(verdict)
        ? await awaitWithinLimits(node, verdict, { ...rpcOptions, deadline })
        : verdict;
      const delayMs = Math.max(MIN_DURATION_MS, node.random() * backoffMs);
      const isLastAttempt = attempts >= policy.maxAttempts;
      const isAtLimit = isLastAttempt || wantsRetry === TIMED_OUT ||
        node.now() + delayMs >= deadline;
      if (!wantsRetry || isAtLimit) {
        const isStoppedByDefaultPolicy = !isAtLimit && usesDefaultPolicy;
        if (isStoppedByDefaultPolicy && isPlainTimeout(error)) {
          throw withNotRetriedHint(error);
        }
        // A definite error would wrongly tell the caller that no attempt took effect.
        if (isDefinite && mayHaveTakenEffect) throw toIndefiniteError(error);
        throw error;
      }
      if (!isDefinite && !policy.readOnly) mayHaveTakenEffect = true;
      await node.sleep(delayMs, { signal });
      backoffMs = Math.min(2 * backoffMs, policy.maxDelayMs);
    }
  }
}

function isRetriedByDefault(error: unknown, policy: Policy): boolean {
  if (!(error instanceof RpcError)) return false;
  if (error.definite) return RETRYABLE_CODES.has(error.code);
  return policy.idempotent || policy.readOnly;
}

function resolvePolicy(node: RpcCaller, options: RetryOptions): Policy {
  checkCallOptions(options, "retry");
  const {
    totalMs = defaultTotalMs(node),
    maxAttempts = Infinity,
    minDelayMs = RETRY_DEFAULTS.minDelayMs,
    maxDelayMs = Math.max(RETRY_DEFAULTS.maxDelayMs, minDelayMs),
    idempotent = false,
    readOnly = false,
    retryIf = (_, byDefault) => byDefault,
    ...rpcOptions
  } = options;
  checkRange("totalMs", totalMs, MIN_DURATION_MS, Infinity);
  checkRange("maxAttempts", maxAttempts, 1, Infinity);
  checkRange("minDelayMs", minDelayMs, MIN_DURATION_MS, MAX_DELAY_MS);
  checkRange("maxDelayMs", maxDelayMs, minDelayMs, MAX_DELAY_MS);
  const { deadline = Infinity } = rpcOptions;
  checkRange("deadline", deadline, -Infinity, Infinity); // rejects NaN
  warnOfWallClock(node, deadline);
  return {
    deadline: Math.min(deadline, node.now() + totalMs),
    maxAttempts,
    minDelayMs,
    maxDelayMs,
    idempotent,
    readOnly,
    retryIf,
    rpcOptions,
  };
}

function defaultTotalMs({ replyLimitMs }: RpcCaller): number {
  const availableMs = SHARE_OF_REPLY_LIMIT * replyLimitMs;
  return Math.max(
    MIN_DURATION_MS,
    Math.min(RETRY_DEFAULTS.totalMs, availableMs),
  );
}

function checkRange(
  name: string,
  value: number,
  min: number,
  max: number,
): void {
  if (isInRange(value, min, max)) return;
  throw new RangeError(
    `'${name}' must be from ${min} to ${max}, got ${quoteIfString(value)}`,
  );
}

/**
 * Whether an error is a timeout of exactly the class `RpcError`. Wrapping a
 * subclass would break callers' `instanceof` checks.
 */
function isPlainTimeout(error: unknown): error is RpcError {
  return error instanceof RpcError && error.constructor === RpcError &&
    error.code === ErrorCode.timeout;
}

function withNotRetriedHint(cause: RpcError): RpcError {
  return new RpcError(
    cause.code,
    `${cause.message}; not retried, because the request may have taken effect and isn't marked 'idempotent' or 'readOnly'`,
    { cause, details: cause.details },
  );
}

function toIndefiniteError(cause: RpcError): RpcError {
  return new RpcError(
    ErrorCode.timeout,
    `an earlier attempt may have succeeded; the last one: ${cause.message}`,
    { cause },
  );
}
