/** Sends one request to several nodes, until enough of them have replied. */
import {
  type Answer,
  checkCallOptions,
  type QuorumOptions,
  type RpcOptions,
} from "../../core/node/call_options.ts";
import { DEST } from "../../core/node/call_forms.ts";
import type { AnyNode, SendBody } from "../../core/node/node.ts";
import { awaitWithinLimits, TIMED_OUT } from "../../core/node/within_limits.ts";
import { copyJson } from "../../util/copy_json.ts";
import { ErrorCode, isDefinite, RpcError } from "../../util/errors.ts";
import { isThenable } from "../../util/guard.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import { onAbort } from "../../util/on_abort.ts";

/**
 * The error text for an `undefined` element of `dests`, which plain JavaScript can
 * pass. It is worded like the error of `node.rpc` for an invalid node id.
 */
const MISSING_DEST_TEXT =
  `'dest' must be ${DEST.name}, got undefined: use node.rpc(dest, body, callback, options?)`;

/** A request to several nodes. */
export interface QuorumRequest {
  /** The nodes to ask. The list must not change during the call. */
  dests: readonly string[];
  body: SendBody;
  /** The number of replies that must pass `isGood` for the call to succeed. */
  quorumSize: number;
  /**
   * If set, the nodes are asked one at a time. The next node is asked after
   * this delay, or as soon as an RPC fails.
   */
  hedgeMs?: number;
}

/** The failure of a node whose reply `isGood` rejected. */
class RejectedReplyError extends Error {
  // Callers see this name in the `cause` of a failed call, so it must stay stable.
  override name = "NotGood";

  constructor(from: string) {
    super(`isGood rejected the reply from ${from}`);
  }
}

/**
 * Collects replies until the quorum is reached, or until so many nodes have
 * failed that it is out of reach. The remaining RPCs are then cancelled.
 */
export class QuorumCall {
  readonly #node: AnyNode;
  readonly #request: QuorumRequest;
  /** A hedged call has a copy, because the caller may change the original meanwhile. */
  readonly #body: SendBody;
  readonly #isGood: QuorumOptions["isGood"];
  readonly #callerSignal: AbortSignal | undefined;
  readonly #rpcOptions: RpcOptions;
  readonly #result = Promise.withResolvers<NonEmpty<Answer>>();
  /** Cancels the RPCs in flight when the call settles. */
  readonly #rpcController = new AbortController();
  readonly #answers: Answer[] = [];
  readonly #failures: Error[] = [];
  #askedCount = 0;
  #isSettled = false;
  #cancelHedge: (() => void) | undefined;
  #removeAbortListener: (() => void) | undefined;

  /** Checks the options, but sends nothing yet. */
  constructor(node: AnyNode, request: QuorumRequest, options: QuorumOptions) {
    checkCallOptions(options, "an RPC to several nodes");
    const { isGood, signal, ...rpcOptions } = options;
    this.#node = node;
    this.#request = request;
    const { body, hedgeMs } = request;
    this.#body = hedgeMs === undefined ? body : copyJson({ ...body }, "body");
    this.#isGood = isGood;
    this.#callerSignal = signal;
    this.#rpcOptions = rpcOptions;
  }

  /**
   * Sends the request, and resolves with the replies in the order in which they
   * were accepted. The request's `quorumSize` must be at least 1.
   */
  start(): Promise<NonEmpty<Answer>> {
    this.#removeAbortListener = onAbort(
      this.#callerSignal,
      () => this.#handleAbort(),
    );
    const { dests, hedgeMs } = this.#request;
    const initialCount = hedgeMs === undefined ? dests.length : 1;
    for (let i = 0; i < initialCount; i++) this.#askNext();
    return this.#result.promise;
  }

  #askNext(): void {
    const { dests, hedgeMs } = this.#request;
    if (this.#isSettled || this.#askedCount === dests.length) return;
    const dest = dests[this.#askedCount];
    if (dest === undefined) {
      return this.#reject(new TypeError(MISSING_DEST_TEXT));
    }
    this.#askedCount++;
    if (hedgeMs !== undefined) {
      this.#cancelHedge?.();
      this.#cancelHedge = this.#node.after(hedgeMs, () => this.#askNext());
    }
    const options = { ...this.#rpcOptions, signal: this.#rpcController.signal };
    const { timeoutMs = this.#node.rpcTimeoutMs, deadline = Infinity } =
      options;
    const endsAt = Math.min(deadline, this.#node.now() + timeoutMs);
    try {
      this.#node.rpc(dest, this.#body, (error, reply) => {
        if (this.#isSettled) return;
        if (error) this.#handleFailure(error);
        else if (reply) this.#judge({ from: dest, reply }, endsAt);
      }, options);
    } catch (error) {
      if (error instanceof RpcError) this.#handleFailure(error);
      else this.#reject(error); // the arguments are invalid
    }
  }

  /**
   * Shows `isGood` a copy of an answer. A synchronous verdict takes effect at once.
   *
   * @param deadline The end of the RPC's time limit, which the verdict must keep too.
   */
  #judge(answer: Answer, deadline: number): void {
    if (this.#isGood === undefined) return this.#handleVerdict(answer, true);
    let verdict: boolean | PromiseLike<boolean>;
    try {
      verdict = this.#isGood(copyJson(answer));
    } catch (error) {
      return this.#reject(error);
    }
    if (!isThenable(verdict)) return this.#handleVerdict(answer, verdict);
    const { signal } = this.#rpcController;
    awaitWithinLimits(this.#node, verdict, { deadline, signal }).then(
      (isGood) => this.#handleVerdict(answer, isGood),
      (error) => this.#reject(error),
    );
  }

  #handleVerdict(answer: Answer, isGood: boolean | typeof TIMED_OUT): void {
    if (this.#isSettled) return;
    if (isGood === TIMED_OUT) {
      const text =
        `isGood has not judged the reply from ${answer.from} in time`;
      return this.#handleFailure(new RpcError(ErrorCode.timeout, text));
    }
    if (!isGood) {
      return this.#handleFailure(new RejectedReplyError(answer.from));
    }
    const answers = this.#answers;
    answers.push(answer);
    if (isNonEmpty(answers) && answers.length >= this.#request.quorumSize) {
      this.#stopAsking();
      this.#result.resolve(answers);
    }
  }

  #handleFailure(error: Error): void {
    const { dests, quorumSize, hedgeMs } = this.#request;
    const failures = this.#failures;
    const firstFailure = failures[0] ?? error;
    failures.push(error);
    const canStillSucceed = dests.length - failures.length >= quorumSize;
    if (canStillSucceed) {
      if (hedgeMs !== undefined) this.#askNext();
      return;
    }
    const text =
      `${failures.length} of ${dests.length} nodes failed, but ${quorumSize} must succeed: ${firstFailure.message}`;
    const cause = new AggregateError(failures);
    this.#reject(new RpcError(this.#errorCode(), text, { cause }));
  }

  /**
   * Chooses the error code of a failed call. A definite code guarantees that
   * the request had no effect, so it is used only if every node that was asked
   * returned a definite error. Otherwise the code is `timeout`, which is
   * indefinite.
   */
  #errorCode(): number {
    const refusals = this.#failures.filter(isDefiniteError);
    if (!isNonEmpty(refusals)) return ErrorCode.timeout;
    // A node that has succeeded, or has yet to reply, counts as not refusing.
    const haveAllRefused = refusals.length >= this.#askedCount;
    if (!haveAllRefused) return ErrorCode.timeout;
    const { code } = refusals[0];
    const isUnanimous = refusals.every((refusal) => refusal.code === code);
    return isUnanimous ? code : ErrorCode.abort;
  }

  /** Fails with `crash`, which is indefinite: nodes may have executed the request. */
  #handleAbort(): void {
    const cause: unknown = this.#callerSignal?.reason;
    this.#reject(
      new RpcError(ErrorCode.crash, "RPCs cancelled: aborted", { cause }),
    );
  }

  #reject(error: unknown): void {
    this.#stopAsking();
    this.#result.reject(error);
  }

  #stopAsking(): void {
    this.#isSettled = true;
    this.#cancelHedge?.();
    this.#removeAbortListener?.();
    this.#rpcController.abort();
  }
}

function isDefiniteError(error: Error): error is RpcError {
  return error instanceof RpcError && isDefinite(error.code);
}
