/** Sends replies: results of handlers, and errors. */
import type { Message } from "../rpc/message.ts";
import type { Clock } from "../../util/clock.ts";
import { ErrorCode, isRpcError, RpcError } from "../../util/errors.ts";
import { describeError } from "../../util/describe_error.ts";
import type { ReplyBody, SendBody } from "./handler.ts";
import type { Identity } from "./init.ts";
import type { NodeLog } from "./node_log.ts";
import { NODE_DEFAULTS } from "./options.ts";
import type { BodyIds } from "./protocol.ts";
import {
  checkReplyBody,
  chooseReplyType,
  type Origin,
  originOf,
  requestTypeOf,
  withTypeFirst,
} from "./replies.ts";
import { ReplyLimits, type TimedRequest } from "./reply_limits.ts";
import { RequestTimes } from "./request_times.ts";
import type { Sender } from "./sender.ts";

/** The parts of a node that a {@linkcode Replier} uses. */
interface ReplierParts {
  clock: Clock;
  identity: Identity;
  log: NodeLog;
  sender: Sender;
}

/** Selects the part that checks whether a reply is overdue. */
type ExpiryCheck = "by transport if able" | "by node";

/**
 * Sends replies. A reply that has missed its client's time limit is overdue, and is
 * dropped.
 */
export class Replier {
  readonly limits: ReplyLimits;
  readonly requestTimes: RequestTimes = new RequestTimes();
  readonly #parts: ReplierParts;
  readonly #copyBody: (body: ReplyBody) => ReplyBody;
  /** Requests that the program has answered with `Node.reply`. */
  readonly #explicitlyAnswered: WeakSet<object> = new WeakSet();
  /** A key "<log level> <request type>" for each missing reply that has been logged. */
  readonly #loggedMissingReplies: Set<string> = new Set();

  /**
   * @param ordersReplies Whether replies start with `type`, and end with their ids.
   * @param limitMs The default time limit of replies to clients.
   */
  constructor(
    parts: ReplierParts,
    ordersReplies: boolean,
    limitMs: number = NODE_DEFAULTS.replyLimitMs,
  ) {
    this.#parts = parts;
    this.#copyBody = ordersReplies ? withTypeFirst : (body) => ({ ...body });
    this.limits = new ReplyLimits(
      limitMs,
      (level, text) => parts.log.write(level, text),
    );
  }

  /** Sends a reply on behalf of `Node.reply`. */
  replyTo(
    request: Message<{ type: string } & BodyIds>,
    body: ReplyBody,
  ): void {
    this.#send(originOf(request, this.requestTimes.readableAt(request)), body);
    this.#explicitlyAnswered.add(request);
  }

  /**
   * Replies with a handler's result. `undefined` sends nothing, and a returned
   * `Error` is treated as if it had been thrown.
   *
   * @param origin The request's fields from before the handler could change them.
   */
  replyWithResult(
    request: Message,
    origin: Origin,
    result: unknown,
    expiryCheck: ExpiryCheck,
  ): void {
    if (result === undefined) return this.#logMissingReply(request, origin);
    try {
      if (result instanceof Error) this.replyWithHandlerError(origin, result);
      else this.#send(origin, result, expiryCheck);
    } catch (error) {
      // The request may have taken effect, so report a crash, which is an
      // indefinite error.
      const promiseField = findPromiseField(result);
      const crash = this.#reportCrash(
        "the reply to",
        origin.type,
        error,
        promiseField,
      );
      this.replyWithError(origin, crash);
    }
  }

  /** Replies with the error that a handler threw. */
  replyWithHandlerError(origin: Origin, error: unknown): void {
    this.replyWithError(origin, this.toRpcError(origin.type, error));
  }

  /**
   * Converts a handler's error for the client. Anything other than an
   * {@linkcode RpcError} is logged, counted as a failure, and reported as a crash.
   */
  toRpcError(type: string, error: unknown): RpcError {
    return isRpcError(error)
      ? error
      : this.#reportCrash("the handler of", type, error);
  }

  /**
   * Replies with an error code, without the cost of creating an `Error` and its
   * stack trace.
   */
  refuse(origin: Origin, code: number, message: string): void {
    this.replyWithError(origin, { code, message, details: {} });
  }

  /** Replies with an error. A failure to send the reply is logged, not thrown. */
  replyWithError(
    origin: Origin,
    error: Pick<RpcError, "code" | "message" | "details">,
  ): void {
    const { code, message: text, details } = error;
    try {
      this.#send(origin, { ...details, type: "error", code, text });
    } catch (failure) {
      this.#parts.log.reportFailure("a reply", failure);
      if (Object.keys(details).length === 0) return;
      // `details` may not be serializable: retry without them.
      this.replyWithError(origin, new RpcError(code, text));
    }
  }

  /**
   * Applies the reply time limit to a body passed to `Node.send`. Returns the
   * expiry time of a reply to a client, and `undefined` for other messages. An
   * expired reply is counted and logged as dropped, and the result is "overdue".
   */
  applyTimeLimit(dest: string, body: SendBody): number | "overdue" | undefined {
    const { type, in_reply_to } = body;
    if (in_reply_to === undefined || in_reply_to === null) return undefined;
    // `Node.send` doesn't get the request, so assume that it is the client's latest.
    const readableAt = this.requestTimes.readableAt({ src: dest });
    const request = { src: dest, type: requestTypeOf(type), readableAt };
    const { nodeIds } = this.#parts.identity;
    const expiresAt = this.limits.expiryOf(request, nodeIds);
    return this.#dropIfOverdue(request, expiresAt) ? "overdue" : expiresAt;
  }

  /** Returns whether a reply is overdue. If so, it is counted and logged as dropped. */
  #dropIfOverdue(
    request: TimedRequest,
    expiresAt: number | undefined,
  ): boolean {
    const neverExpires = expiresAt === undefined || expiresAt === Infinity;
    if (neverExpires) return false;
    const now = this.#parts.clock.now();
    if (expiresAt >= now) return false;
    this.limits.reportDropped(request, now - expiresAt);
    return true;
  }

  #send(
    origin: Origin,
    body: unknown,
    expiryCheck: ExpiryCheck = "by node",
  ): void {
    checkReplyBody(body);
    if (origin.msgId === undefined) return; // the sender expects no reply
    const { identity, sender } = this.#parts;
    const expiresAt = this.limits.expiryOf(origin, identity.nodeIds);
    // `sendReply` checks the time once for many replies. Reading the clock for each
    // of them would cost 5% more CPU time.
    const transportChecksExpiry = expiryCheck === "by transport if able" &&
      sender.transport?.sendReply !== undefined;
    if (!transportChecksExpiry) {
      const wasDropped = this.#dropIfOverdue(origin, expiresAt);
      if (wasDropped) return;
    }
    // The missing fields are set on this copy, to avoid copying the body twice.
    const reply = this.#copyBody(body) as SendBody & Required<BodyIds>;
    // A handler may return the reply to its own RPC.
    const isForwardedReply = sender.mayBeRpcId(body["in_reply_to"]);
    const msgId = sender.takeMsgId();
    reply.type = chooseReplyType(origin.type, body, isForwardedReply);
    reply.in_reply_to = origin.msgId;
    reply.msg_id = msgId;
    // A body that was copied from the request still has the request's time limit.
    if (reply["deadline_ms"] !== undefined) reply["deadline_ms"] = undefined;
    // Before `init`, the node replies from the address that the request was sent to.
    const src = identity.nodeId ?? origin.dest;
    sender.writeOrReleaseId(src, origin.src, reply, msgId, expiresAt);
  }

  /**
   * Logs, once per request type and log level, that a handler sent no reply, which
   * suggests a missing `return`. Messages from other nodes often need no reply, so
   * they are logged only at debug level.
   */
  #logMissingReply(request: Message, { src, type, msgId }: Origin): void {
    if (msgId === undefined || this.#explicitlyAnswered.has(request)) return;
    const level = this.#parts.identity.nodeIds.includes(src) ? "debug" : "info";
    const key = `${level} ${type}`;
    if (this.#loggedMissingReplies.has(key)) return;
    this.#loggedMissingReplies.add(key);
    const handler = `the handler of ${JSON.stringify(type)}`;
    this.#parts.log.writeWithFacts(
      { kind: "no-reply", type },
      level,
      `${handler} returned nothing: ${src}'s request ${msgId} gets no reply unless node.reply gives one later; return {} to acknowledge (this is said once per type)`,
    );
  }

  /**
   * Logs an unexpected error, and returns the error for the client.
   *
   * @param promiseField A field of the reply that holds a promise, which
   * suggests a missing `await`.
   */
  #reportCrash(
    culprit: "the handler of" | "the reply to",
    type: string,
    error: unknown,
    promiseField?: string,
  ): RpcError {
    const facts = { kind: "failure", type, field: promiseField } as const;
    this.#parts.log.reportFailure(
      `${culprit} ${JSON.stringify(type)}`,
      error,
      facts,
    );
    return new RpcError(ErrorCode.crash, describeError(error));
  }
}

/**
 * Returns the first field of a handler's result that is a promise. It calls no
 * getters, which may throw.
 */
function findPromiseField(result: unknown): string | undefined {
  try {
    const descriptors = Object.getOwnPropertyDescriptors(result);
    for (const [field, { value }] of Object.entries(descriptors)) {
      if (value instanceof Promise) return field;
    }
    return undefined;
  } catch { // `null`, or a proxy
    return undefined;
  }
}
