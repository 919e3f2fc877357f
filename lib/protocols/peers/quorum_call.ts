/** Sends one request to several nodes, until enough of them have replied. */
import {
  type Answer,
  checkCallOptions,
  type QuorumOptions,
  type RpcOptions,
} from "../../core/node/call_options.ts";
import type { AnyNode, SendBody } from "../../core/node/node.ts";
import { deferred } from "../../util/deferred.ts";
import { ErrorCode, isDefinite, RpcError } from "../../util/errors.ts";
import { isNonEmpty, type NonEmpty } from "../../util/non_empty.ts";
import { onAbort } from "../../util/on_abort.ts";

/** A request to several nodes. */
export interface QuorumRequest {
  dests: readonly string[];
  body: SendBody;
  /** The number of good replies that complete the call. */
  needed: number;
  /** If set, the nodes are asked one by one: the next after this time, or as soon as one fails. */
  hedgeMs?: number;
}

/** The failure of a node whose reply `isGood` rejected. */
class NotGood extends Error {
  override name = "NotGood";

  constructor(from: string) {
    super(`isGood rejected the reply from ${from}`);
  }
}

/**
 * Collects replies until enough are good, or until too many nodes have failed for
 * that. It then cancels the remaining RPCs.
 */
export class QuorumCall {
  readonly #node: AnyNode;
  readonly #request: QuorumRequest;
  readonly #isGood: NonNullable<QuorumOptions["isGood"]>;
  readonly #signal: AbortSignal | undefined;
  readonly #rpcOptions: RpcOptions;
  readonly #result = deferred<NonEmpty<Answer>>();
  readonly #pendingRpcs = new AbortController();
  readonly #answers: Answer[] = [];
  readonly #failures: Error[] = [];
  #askedCount = 0;
  #isOver = false;
  #cancelHedge: (() => void) | undefined;
  #removeAbortListener: (() => void) | undefined;

  /** Checks the options, but sends nothing yet. */
  constructor(node: AnyNode, request: QuorumRequest, options: QuorumOptions) {
    checkCallOptions(options, "an RPC to several nodes");
    const { isGood = () => true, signal, ...rpcOptions } = options;
    this.#node = node;
    this.#request = request;
    this.#isGood = isGood;
    this.#signal = signal;
    this.#rpcOptions = rpcOptions;
  }

  /**
   * Sends the request, and resolves with the good replies in order of arrival.
   * At least one must be needed.
   */
  start(): Promise<NonEmpty<Answer>> {
    this.#removeAbortListener = onAbort(this.#signal, () => this.#abort());
    const { dests, hedgeMs } = this.#request;
    const askAtOnce = hedgeMs === undefined ? dests.length : 1;
    for (let i = 0; i < askAtOnce; i++) this.#askNext();
    return this.#result.promise;
  }

  #askNext(): void {
    const { dests, body, hedgeMs } = this.#request;
    if (this.#isOver || this.#askedCount === dests.length) return;
    // The caller may change `dests` during the call. `rpc` rejects a missing id.
    const dest = dests[this.#askedCount] as string;
    this.#askedCount++;
    if (hedgeMs !== undefined) {
      this.#cancelHedge?.();
      this.#cancelHedge = this.#node.after(hedgeMs, () => this.#askNext());
    }
    const options = { ...this.#rpcOptions, signal: this.#pendingRpcs.signal };
    try {
      this.#node.rpc(dest, body, (error, reply) => {
        if (this.#isOver) return;
        if (error) this.#handleFailure(error);
        else if (reply) this.#handleAnswer({ from: dest, reply });
      }, options);
    } catch (error) {
      if (error instanceof RpcError) this.#handleFailure(error);
      else this.#reject(error); // the arguments are invalid
    }
  }

  #handleAnswer(answer: Answer): void {
    let isGood: boolean;
    try {
      isGood = this.#isGood(answer);
    } catch (error) {
      return this.#reject(error);
    }
    if (!isGood) return this.#handleFailure(new NotGood(answer.from));
    const answers = this.#answers;
    answers.push(answer);
    if (isNonEmpty(answers) && answers.length >= this.#request.needed) {
      this.#end();
      this.#result.resolve(answers);
    }
  }

  #handleFailure(error: Error): void {
    const { dests, needed, hedgeMs } = this.#request;
    const failures = this.#failures;
    const firstFailure = failures[0] ?? error;
    failures.push(error);
    const canStillSucceed = dests.length - failures.length >= needed;
    if (canStillSucceed) {
      if (hedgeMs !== undefined) this.#askNext();
      return;
    }
    const text =
      `${failures.length} of ${dests.length} nodes failed, but ${needed} must succeed: ${firstFailure.message}`;
    const cause = new AggregateError(failures);
    this.#reject(new RpcError(this.#errorCode(), text, { cause }));
  }

  /**
   * A definite code promises that the request had no effect, so it needs a
   * definite error from every node that was asked. Otherwise the code is that of
   * a timeout, which promises nothing.
   */
  #errorCode(): number {
    const codes = this.#failures.filter(isRefusal).map(({ code }) => code);
    if (!isNonEmpty(codes) || codes.length < this.#askedCount) {
      return ErrorCode.timeout;
    }
    const [first] = codes;
    return codes.every((code) => code === first) ? first : ErrorCode.abort;
  }

  #abort(): void {
    const cause = this.#signal?.reason;
    this.#reject(
      new RpcError(ErrorCode.crash, "RPCs cancelled: aborted", { cause }),
    );
  }

  #reject(error: unknown): void {
    this.#end();
    this.#result.reject(error);
  }

  #end(): void {
    this.#isOver = true;
    this.#cancelHedge?.();
    this.#removeAbortListener?.();
    this.#pendingRpcs.abort();
  }
}

function isRefusal(error: Error): error is RpcError {
  return error instanceof RpcError && isDefinite(error.code);
}
