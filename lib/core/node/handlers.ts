/** A node's handlers, and the requests that they are working on. */
import type { Message } from "../rpc/message.ts";
import { checkNames } from "../../util/check_names.ts";
import { checkLimit } from "../../util/clock.ts";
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
import type { Origin } from "./replies.ts";

/** The limits of a request without `deadline_ms`. */
const NO_LIMITS: RpcOptions = Object.freeze({});

/** Runs handlers, and replies with their results and errors. */
export class Handlers {
  readonly #byType: Map<string, Handler> = new Map();
  readonly #running: Set<Promise<void>> = new Set();
  readonly #replier: Replier;
  readonly #maxRunning: number;
  /** State of `init`: not done, running, or done. */
  #initialized: Promise<ReplyBody> | boolean = false;

  constructor(replier: Replier, maxRunning: number = NODE_DEFAULTS.maxRunning) {
    checkLimit(maxRunning, "maxRunning", 1, MAX_RUNNING);
    this.#replier = replier;
    this.#maxRunning = maxRunning;
  }

  /** The async handlers that haven't ended. */
  get running(): ReadonlySet<Promise<void>> {
    return this.#running;
  }

  /** See `Node.on`. */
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

  /** Calls a handler, and replies as soon as it has a result. */
  run(
    handler: Handler,
    request: Message,
    origin: Origin,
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
      const mayReplyLater = origin.msgId !== undefined &&
        (result === undefined || isThenable(result));
      if (mayReplyLater) {
        this.#replier.limits.keep(request, origin.readableAt!);
      }
      if (!isThenable(result)) {
        return this.#replier.answer(request, origin, result, true);
      }
      const run: Promise<void> = Promise.resolve(result).then(
        (result) => {
          this.#running.delete(run);
          this.#replier.answer(request, origin, result, false);
        },
        (error) => {
          this.#running.delete(run);
          this.#replier.handlerFailed(origin, error);
        },
      );
      this.#running.add(run);
    } catch (error) {
      this.#replier.handlerFailed(origin, error);
    }
  }

  /**
   * Runs the handler of `init` until it has succeeded once. Returns the body of
   * the reply. An `init` that arrives while it runs gets the same reply.
   */
  initialize(
    request: Message,
    limits: RpcOptions,
  ): ReplyBody | Promise<ReplyBody> {
    if (typeof this.#initialized === "object") return this.#initialized;
    const confirm = (result: HandlerResult) => {
      if (result instanceof Error) throw result;
      this.#initialized = true;
      return { type: "init_ok" };
    };
    if (this.#initialized) return confirm();
    const result = this.#byType.get("init")?.(request, limits);
    if (!isThenable(result)) return confirm(result);
    return this.#initialized = Promise.resolve(result).then(confirm)
      .catch((error) => {
        this.#initialized = false;
        throw this.#replier.toRpcError("init", error); // counts it once for all waiting requests
      });
  }
}
