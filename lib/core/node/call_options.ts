/**
 * Options of functions that send RPCs, and the part of a node that these
 * functions use.
 */
import { checkNames } from "../../util/check_names.ts";
import { mistakeLoggerOf } from "../../util/mistakes.ts";
import { didYouMean } from "../../util/suggest.ts";
import type { Body } from "../rpc/message.ts";

/** Options of one RPC. */
export interface RpcOptions {
  /**
   * The timeout, in ms, from 1 to 24 days.
   *
   * @default the node's `rpcTimeoutMs`
   */
  timeoutMs?: number | undefined;
  /**
   * The latest time for the reply, in ms on the node's clock
   * ({@linkcode Node.now}, not `Date.now()`). Several RPCs may share a deadline.
   * The time left is sent as `deadline_ms`, and the receiver's handler can pass
   * it on to its own RPCs. With less than 1 ms left, nothing is sent and the RPC
   * times out (code 0).
   *
   * @default none
   */
  deadline?: number | undefined;
  /**
   * Cancels the RPC. Its callback gets an error whose `cause` is the signal's
   * reason. Many RPCs may share a signal. While cancelling them, the node yields
   * to the event loop every 2 ms.
   *
   * @default {undefined}
   */
  signal?: AbortSignal | undefined;
  /**
   * Whether the receiver may forward the request to another node, which then
   * replies directly. The first reply from any node settles the RPC.
   *
   * @default {false}
   */
  mayForward?: boolean | undefined;
}

/** Options of {@linkcode retry}, and of the RPCs of each attempt. */
export interface RetryOptions extends RpcOptions {
  /**
   * The time limit for all attempts and the waits between them, in ms; `Infinity`
   * for none. An earlier `deadline` takes precedence.
   *
   * @default 4000, or 90 % of the node's `replyLimitMs` if that is less
   */
  totalMs?: number;
  /**
   * Maximum number of attempts, from 1.
   *
   * @default {Infinity}
   */
  maxAttempts?: number;
  /**
   * The longest wait after the first attempt, in ms, from 1. It doubles after
   * each further attempt. The actual wait is random ("full jitter"), so that
   * nodes that failed together don't retry together.
   *
   * @default {50}
   */
  minDelayMs?: number;
  /**
   * The longest wait after any attempt, in ms, from `minDelayMs` to 24 days.
   *
   * @default 2000, or `minDelayMs` if that is more
   */
  maxDelayMs?: number;
  /**
   * Whether several executions, even late ones, have the same effect as one.
   * Attempts are then repeated after indefinite errors, too.
   *
   * @default {false}
   */
  idempotent?: boolean;
  /**
   * Whether attempts have no side effects. If so, indefinite errors are retried
   * too, and a final definite error is never converted to an indefinite one.
   *
   * @default {false}
   */
  readOnly?: boolean;
  /**
   * Decides whether to retry after an error. It may be async. The retries then end if
   * it takes longer than `timeoutMs`, or than `totalMs` and `deadline` allow. If it
   * throws or rejects, they end with that error.
   *
   * @param byDefault The decision without this option.
   * @default returns `byDefault`
   */
  retryIf?: (
    error: unknown,
    byDefault: boolean,
  ) => boolean | PromiseLike<boolean>;
}

/** Options of {@linkcode Kv.read}. */
export interface ReadOptions extends RpcOptions {
  /**
   * Whether the read must return the latest value. With `seq-kv`, this costs an
   * extra write before the read: see {@linkcode Kv}. With `lww-kv`, the read fails.
   *
   * @default {false}
   */
  sync?: boolean;
}

/** A reply to a request that was sent to several nodes. */
export interface Answer<R = Body> {
  /** The node that was asked. With `mayForward`, another node may have replied. */
  from: string;
  /** The reply's body. */
  reply: R;
}

/** Options of {@linkcode rpcQuorum}, and of each of its RPCs. */
export interface QuorumOptions<R = Body> extends RpcOptions {
  /**
   * Whether a reply counts towards the quorum. Any other reply is treated as an
   * error. The function may be async: a reply then counts once the promise has
   * resolved, which must happen within the time limit of its RPC. If the function throws or rejects,
   * the call fails with that error.
   *
   * @default every reply counts
   */
  isGood?: (answer: Answer<R>) => boolean | PromiseLike<boolean>;
}

/** Options of {@linkcode rpcHedged}, and of each of its RPCs. */
export interface HedgeOptions<R = Body> extends QuorumOptions<R> {
  /**
   * How long to wait for a reply before the next node is asked as well, in ms,
   * from 1 to 24 days.
   *
   * @default {100}
   */
  hedgeMs?: number;
}

/**
 * The members of a {@linkcode Node} that {@linkcode retry} and {@linkcode Kv}
 * use.
 */
export interface RpcCaller {
  /** The node's id. */
  readonly nodeId: string;
  /** The time limit for replies to clients, in ms. */
  readonly replyLimitMs: number;
  /** Returns a random number in the range [0, 1). */
  readonly random: () => number;
  /** Returns the time on the node's clock, in ms. */
  now(): number;
  /**
   * Resolves after a delay.
   *
   * @param ms The delay in ms.
   * @param options `signal` ends the wait early.
   */
  sleep(
    ms: number,
    options?: { signal?: AbortSignal | undefined },
  ): Promise<void>;
  /**
   * Sends an RPC, and resolves with the reply's body.
   *
   * @param dest The node or service to ask.
   * @param body The request.
   * @param options The RPC's timeout, deadline and abort signal.
   */
  rpc(
    dest: string,
    body: { type: string; [field: string]: unknown },
    options?: RpcOptions,
  ): Promise<Body>;
}

type CallOptions = HedgeOptions & ReadOptions & RetryOptions;

/**
 * The option names of all RPC helpers. Each helper accepts every name, so that
 * callers can share one options object between helpers.
 */
const CALL_OPTIONS: Readonly<Record<keyof CallOptions, true>> = {
  timeoutMs: true,
  deadline: true,
  signal: true,
  mayForward: true,
  totalMs: true,
  maxAttempts: true,
  minDelayMs: true,
  maxDelayMs: true,
  idempotent: true,
  readOnly: true,
  retryIf: true,
  sync: true,
  isGood: true,
  hedgeMs: true,
};

/** The options that `node.rpc` itself uses, and therefore suggests. */
const RPC_OPTION_NAMES: readonly (keyof RpcOptions)[] = [
  "timeoutMs",
  "deadline",
  "signal",
  "mayForward",
];

/**
 * Checks that every option is known to at least one RPC helper.
 *
 * @param subject The name of the calling function, for the error message.
 * @throws {TypeError} An option is unknown.
 */
export function checkCallOptions(options: object, subject: string): void {
  checkNames(options, CALL_OPTIONS, subject);
}

/**
 * Warns once about each option of `node.rpc` that no RPC helper knows. Throwing
 * would break programs that pass extra options but otherwise work.
 */
export function warnOfUnknownOptions(node: object, options: RpcOptions): void {
  for (const name in options) {
    if (Object.hasOwn(CALL_OPTIONS, name)) continue;
    const problem = `node.rpc ignores the unknown option '${name}'`;
    const mistakes = mistakeLoggerOf(node);
    if (!mistakes.wouldWarn(problem)) continue;
    const advice = didYouMean(name, RPC_OPTION_NAMES) ||
      `: use ${RPC_OPTION_NAMES.join(", ")}`;
    mistakes.warn(problem, problem + advice);
  }
}
