/** A node's handlers, and the requests that they are working on. */
import type { Message } from "../rpc/message.ts";
import { checkNames } from "../../util/check_names.ts";
import { checkLimit } from "../../util/check_range.ts";
import { ErrorCode } from "../../util/errors.ts";
import { isThenable } from "../../util/guard.ts";
import type { RpcOptions } from "./call_options.ts";
import type { Handler, HandlerResult, ReplyBody } from "./handler.ts";
import {
  HANDLER_OPTIONS,
  type HandlerOptions,
  MAX_RUNNING,
  NODE_DEFAULTS,
} from "./options.ts";
import type { Replier } from "./replier.ts";
import type { Origin, TimedOrigin } from "./replies.ts";

/** A handler's `limits` argument if the request sets no deadline. */
const NO_LIMITS: RpcOptions = Object.freeze({});

/** Runs handlers, and replies with their results and errors. */
export class Handlers {
  readonly #byType: Map<string, Handler> = new Map();
  readonly #running: Set<Promise<void>> = new Set();
  readonly #replier: Replier;
  readonly #maxRunning: number;
  #hasInitSucceeded = false;
  /** The reply to `init`, while its async handler runs. */
  #pendingInit: Promise<ReplyBody> | undefined;

  constructor(replier: Replier, maxRunning: number = NODE_DEFAULTS.maxRunning) {
    checkLimit(maxRunning, "maxRunning", 1, MAX_RUNNING);
    this.#replier = replier;
    this.#maxRunning = maxRunning;
  }

  /** One promise for each async handler that is still running. */
  get running(): ReadonlySet<Promise<void>> {
    return this.#running;
  }

  /** Registers the handler for a request type. Throws if the type already has one. */
  set(type: string, handler: Handler, options: HandlerOptions): void {
    if (this.#byType.has(type)) {
      throw new Error(`Cannot set a second handler for '${type}'`);
    }
    checkNames(options, HANDLER_OPTIONS, "a handler");
    const { replyLimitMs } = options;
    if (replyLimitMs !== undefined) {
      this.#replier.limits.set(type, replyLimitMs);
    }
    this.#byType.set(type, handler);
  }

  get(type: string): Handler | undefined {
    return this.#byType.get(type);
  }

  /**
   * Calls a handler, and replies with its result or error. If `maxRunning` handlers
   * are already running, the request is refused instead.
   *
   * @param limits The deadline of the request, for the handler to pass to its RPCs.
   */
  run(
    handler: Handler,
    request: Message,
    origin: TimedOrigin,
    limits: RpcOptions = NO_LIMITS,
  ): void {
    if (this.#running.size >= this.#maxRunning) {
      return this.#replier.refuse(
        origin,
        ErrorCode.temporarilyUnavailable,
        `${this.#running.size} handlers are running: the limit 'maxRunning' is reached`,
      );
    }
    try {
      const result = handler(request, limits);
      const expectsReply = origin.msgId !== undefined;
      if (expectsReply && mayReplyLater(result)) {
        // `node.reply` gets only the request, and needs this time for the reply's limit.
        this.#replier.requestTimes.recordUnanswered(request, origin.readableAt);
      }
      if (isThenable(result)) {
        this.#replyWhenSettled(request, origin, result);
      } else {
        this.#replier.replyWithResult(
          request,
          origin,
          result,
          "by transport if able",
        );
      }
    } catch (error) {
      this.#replier.replyWithHandlerError(origin, error);
    }
  }

  #replyWhenSettled(
    request: Message,
    origin: Origin,
    promise: PromiseLike<unknown>,
  ): void {
    const task: Promise<void> = Promise.resolve(promise).then(
      (result) => {
        this.#running.delete(task);
        this.#replier.replyWithResult(request, origin, result, "by node");
      },
      (error) => {
        this.#running.delete(task);
        this.#replier.replyWithHandlerError(origin, error);
      },
    );
    this.#running.add(task);
  }

  /**
   * Runs the `init` handler, unless it has already succeeded, and returns the
   * reply's body. An `init` that arrives while the handler is running shares its
   * result.
   */
  initialize(
    request: Message,
    limits: RpcOptions,
  ): ReplyBody | Promise<ReplyBody> {
    if (this.#pendingInit) return this.#pendingInit;
    if (this.#hasInitSucceeded) return { type: "init_ok" };
    const result = this.#byType.get("init")?.(request, limits);
    if (!isThenable(result)) return this.#completeInit(result);
    this.#pendingInit = Promise.resolve(result)
      .then((settled) => this.#completeInit(settled))
      .catch((error) => {
        this.#pendingInit = undefined;
        // Converting the error here counts it once for all waiting requests.
        throw this.#replier.toRpcError("init", error);
      });
    return this.#pendingInit;
  }

  /**
   * Marks `init` as successful, unless its handler returned an error. Any other
   * result is ignored.
   */
  #completeInit(result: HandlerResult): ReplyBody {
    if (result instanceof Error) throw result;
    this.#hasInitSucceeded = true;
    this.#pendingInit = undefined;
    return { type: "init_ok" };
  }
}

/** Whether a handler that returned this result may still call `node.reply`. */
function mayReplyLater(result: unknown): boolean {
  return result === undefined || isThenable(result);
}
