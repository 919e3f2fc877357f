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
  copyOf,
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

/** Whether a reply is sent while its request is being received, or after that. */
type Timing = "at once" | "later";

/** Sends replies, unless they are overdue. */
export class Replier {
  readonly limits: ReplyLimits;
  readonly times: RequestTimes = new RequestTimes();
  readonly #parts: ReplierParts;
  readonly #firstMsgId: number;
  readonly #copy: (body: ReplyBody) => ReplyBody;
  /** Requests that the program has answered itself. */
  readonly #answered: WeakSet<object> = new WeakSet();
  /** Types whose missing reply has been logged, by log level. */
  readonly #unanswered: Set<string> = new Set();

  /**
   * @param ordersFields Whether replies start with `type`, and end with their ids.
   * @param limitMs The default time limit of replies to clients.
   */
  constructor(
    parts: ReplierParts,
    ordersFields: boolean,
    limitMs: number = NODE_DEFAULTS.replyLimitMs,
  ) {
    this.#parts = parts;
    this.#copy = ordersFields ? withTypeFirst : copyOf;
    this.#firstMsgId = parts.sender.nextMsgId;
    this.limits = new ReplyLimits(
      limitMs,
      (level, text) => parts.log.write(level, text),
    );
  }

  /** Sends a reply that is not a handler's result. */
  replyTo(
    request: Message<{ type: string } & BodyIds>,
    body: ReplyBody,
  ): void {
    this.#send(originOf(request, this.times.readableAt(request)), body);
    this.#answered.add(request);
  }

  /**
   * Replies with a handler's result.
   *
   * @param origin The request's fields from before the handler could change them.
   */
  replyWithResult(
    request: Message,
    origin: Origin,
    result: unknown,
    timing: Timing,
  ): void {
    if (result === undefined) return this.#noteUnanswered(request, origin);
    try {
      if (result instanceof Error) this.handlerFailed(origin, result);
      else this.#send(origin, result, timing);
    } catch (error) {
      // The handler has done its work, so the error must not be definite.
      const field = findPromiseField(result);
      const crash = this.#reportCrash(
        "the reply to",
        origin.type,
        error,
        field,
      );
      this.replyWithError(origin, crash);
    }
  }

  /** Replies with the error that a handler threw. */
  handlerFailed(origin: Origin, error: unknown): void {
    this.replyWithError(origin, this.toRpcError(origin.type, error));
  }

  /** Converts a handler's error for the client. Any error but an {@linkcode RpcError} is counted as a failure. */
  toRpcError(type: string, error: unknown): RpcError {
    return isRpcError(error)
      ? error
      : this.#reportCrash("the handler of", type, error);
  }

  /** Refuses a request that no handler gets. It creates no `Error`, whose stack is costly. */
  refuse(origin: Origin, code: number, message: string): void {
    this.replyWithError(origin, { code, message, details: {} });
  }

  /** Replies with an error. */
  replyWithError(
    origin: Origin,
    error: Pick<RpcError, "code" | "message" | "details">,
  ): void {
    const { code, message: text, details } = error;
    try {
      this.#send(origin, { ...details, type: "error", code, text });
    } catch (failure) {
      this.#parts.log.failed("a reply", failure);
      if (Object.keys(details).length === 0) return;
      // `details` may not be serializable: retry without them.
      this.replyWithError(origin, new RpcError(code, text));
    }
  }

  /**
   * Applies the time limit to a body of `Node.send`, which may be a reply to a
   * client. Returns the time at which it expires, or `undefined` if it never does.
   */
  applyTimeLimit(dest: string, body: SendBody): number | "overdue" | undefined {
    const { type, in_reply_to } = body;
    if (in_reply_to === undefined || in_reply_to === null) return undefined;
    const readableAt = this.times.readableAt({ src: dest });
    const request = { src: dest, type: requestTypeOf(type), readableAt };
    const { nodeIds } = this.#parts.identity;
    const expiresAt = this.limits.expiryOf(request, nodeIds);
    return this.#dropIfOverdue(request, expiresAt) ? "overdue" : expiresAt;
  }

  /** Counts and logs a reply if it is overdue. Returns whether it is, and must not be sent. */
  #dropIfOverdue(request: TimedRequest, expiresAt = Infinity): boolean {
    if (expiresAt === Infinity) return false;
    const now = this.#parts.clock.now();
    if (expiresAt >= now) return false;
    this.limits.reportDropped(request, now - expiresAt);
    return true;
  }

  #send(origin: Origin, body: unknown, timing: Timing = "later"): void {
    checkReplyBody(body);
    if (origin.msgId === undefined) return;
    const { identity, sender } = this.#parts;
    const expiresAt = this.limits.expiryOf(origin, identity.nodeIds);
    // `sendReply` checks the time once for many replies. Reading the clock for each
    // of them would cost a twentieth more CPU time.
    const isLeftToTransport = timing === "at once" &&
      sender.transport?.sendReply !== undefined;
    if (!isLeftToTransport && this.#dropIfOverdue(origin, expiresAt)) return;
    // The missing fields are set on this copy, to avoid copying the body twice.
    const reply = this.#copy(body) as SendBody & Required<BodyIds>;
    const msgId = sender.takeMsgId();
    // A handler may return the reply to its own RPC, which has an id of this node.
    const isPassedOn = body["in_reply_to"] >= this.#firstMsgId &&
      body["in_reply_to"] < msgId;
    reply.type = chooseReplyType(origin.type, body, isPassedOn);
    reply.in_reply_to = origin.msgId;
    reply.msg_id = msgId;
    // A body that was copied from the request still has the request's time limit.
    if (reply["deadline_ms"] !== undefined) reply["deadline_ms"] = undefined;
    const src = identity.nodeId ?? origin.dest;
    sender.writeOrReleaseId(src, origin.src, reply, msgId, expiresAt);
  }

  /**
   * Logs once per type that a request gets no reply: its handler may lack a
   * `return`. Messages of other nodes may not expect one.
   */
  #noteUnanswered(request: Message, { src, type, msgId }: Origin): void {
    if (msgId === undefined || this.#answered.has(request)) return;
    const level = this.#parts.identity.nodeIds.includes(src) ? "debug" : "info";
    const key = `${level} ${type}`;
    if (this.#unanswered.has(key)) return;
    this.#unanswered.add(key);
    const handler = `the handler of ${JSON.stringify(type)}`;
    this.#parts.log.writeWithFacts(
      { kind: "no-reply", type },
      level,
      `${handler} returned nothing: ${src}'s request ${msgId} gets no reply unless node.reply gives one later; return {} to acknowledge (this is said once per type)`,
    );
  }

  /** Logs an unexpected error, and returns the error for the client. */
  #reportCrash(
    culprit: "the handler of" | "the reply to",
    type: string,
    error: unknown,
    field?: string,
  ): RpcError {
    const facts = { kind: "failure", type, field } as const;
    this.#parts.log.failed(`${culprit} ${JSON.stringify(type)}`, error, facts);
    return new RpcError(ErrorCode.crash, describeError(error));
  }
}

/** Returns the field of a handler's result that is a promise. It calls no getters, which may throw. */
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
