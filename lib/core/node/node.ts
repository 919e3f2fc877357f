/**
 * A Maelstrom node. Its methods are ordered by the path of a message: receive,
 * dispatch, reply, send, RPC. Helpers for handlers come next, and the members for
 * transports come last. `rpcs.ts` connects RPCs to the reaper.
 */
import {
  type Body,
  decode,
  InvalidMessageError,
  type Message,
  show,
} from "../rpc/message.ts";
import type { RpcCallback } from "../rpc/pending_rpcs.ts";
import { findReplyIn, SkippedLineError } from "../rpc/reply_finder.ts";
import { replaceUnreadableReply } from "../rpc/rpc_errors.ts";
import { optionsOrEmpty } from "../../util/call_form.ts";
import { checkNames } from "../../util/check_names.ts";
import { type Clock, MAX_DELAY_MS } from "../../util/clock.ts";
import { isInRange, quoteIfString } from "../../util/check_range.ts";
import { ErrorCode } from "../../util/errors.ts";
import {
  CONSOLE_MISTAKE_LOGGER,
  MistakeLogger,
  setMistakeLogger,
} from "../../util/mistakes.ts";
import { copyIfFrozen, isShutdownError } from "../../util/shut_down.ts";
import { FORMS, isValidReceiveCall, isValidSendCall } from "./call_forms.ts";
import type { RpcOptions } from "./call_options.ts";
import type { CheckedBody, RpcReply } from "./call_types.ts";
import type {
  CheckedHandler,
  Handler,
  HandlerOf,
  HandlerResult,
  ReplyBody,
  SendBody,
} from "./handler.ts";
import { Handlers } from "./handlers.ts";
import { connectHooks, NodeHooks } from "./hooks.ts";
import { Identity, readInit } from "./init.ts";
import { Kv, type KvService } from "./kv.ts";
import { NodeLog } from "./node_log.ts";
import {
  type HandlerOptions,
  type LogLevel,
  NODE_DEFAULTS,
  NODE_OPTIONS,
  type NodeOptions,
  type Transport,
} from "./options.ts";
import { definePeers, type NodePeers } from "./peers.ts";
import type { BodyIds, HandledType, Untyped } from "./protocol.ts";
import { Replier } from "./replier.ts";
import { originOf, type TimedOrigin } from "./replies.ts";
import { isValidRpcCall, repairRpc } from "./rpc_forms.ts";
import { RpcSender } from "./rpc_sender.ts";
import { Rpcs } from "./rpcs.ts";
import { Sender } from "./sender.ts";
import type { NodeStats } from "./stats.ts";
import { Timers } from "./timers.ts";
import { attachWatcher } from "./watcher.ts";

/** Invalid input lines are truncated to this many characters in the log. */
const MAX_LOGGED_LENGTH = 100;

/** How long `close` waits for running handlers by default. */
const DEFAULT_GRACE_MS = 1000;

/** Stands in for the request type of an invalid line. */
const UNKNOWN_TYPE = "";

/**
 * A Maelstrom node: answers requests with its handlers, and sends messages and
 * RPCs. It is independent of stdin and stdout: {@linkcode Node.receive} takes a
 * line of input, and a {@linkcode Transport} sends the output. `serve` and `run`
 * of `@gyre/node/stdio` connect it to the process's streams.
 *
 * @example An echo node
 * ```ts
 * import { Node } from "@gyre/node";
 * import { assertEquals } from "@std/assert";
 *
 * const sent: string[] = [];
 * const node = new Node();
 * node.connect({ send: (line) => sent.push(line) });
 * node.on<{ echo: string }>("echo", ({ body }) => ({ echo: body.echo }));
 *
 * node.receive('{"src":"c0","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}');
 * node.receive('{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":2,"echo":"hi"}}');
 * assertEquals(JSON.parse(sent[1]!), {
 *   src: "n1",
 *   dest: "c1",
 *   body: { type: "echo_ok", echo: "hi", in_reply_to: 2, msg_id: 1 },
 * });
 * ```
 *
 * @example A node with a protocol: a misspelt field or type does not compile
 * ```ts
 * import { type KvProtocol, Node } from "@gyre/node";
 *
 * interface CounterProtocol {
 *   add: { request: { delta: number }; reply: { total: number } };
 * }
 * // It handles CounterProtocol, and sends requests of both protocols.
 * const node = new Node<CounterProtocol, CounterProtocol & KvProtocol>();
 * node.on("add", async ({ body }) => {
 *   const { value } = await node.rpc("seq-kv", { type: "read", key: "total" });
 *   return { total: Number(value) + body.delta };
 * });
 * ```
 *
 * @typeParam Handled The protocol that the node handles: see
 * {@linkcode Exchange}. By default, any request is allowed.
 * @typeParam Asked The protocol of the requests that the node sends. Defaults
 * to `Handled`.
 */
export class Node<Handled = Untyped, Asked = Handled> extends NodeHooks {
  /** Returns a random number in the range [0, 1). */
  readonly random: () => number;
  readonly #clock: Clock;
  readonly #identity: Identity = new Identity();
  readonly #handlers: Handlers;
  readonly #replier: Replier;
  readonly #sender: Sender;
  readonly #rpcSender: RpcSender;
  readonly #rpcs: Rpcs;
  readonly #timers: Timers;
  readonly #log: NodeLog;
  readonly #startedAt: number;
  readonly #cleanUps: (() => void)[] = [];
  #closing: Promise<void> | undefined;
  #receivedCount = 0;
  #invalidLineCount = 0;

  /**
   * Creates a node. It gets its id from `init`.
   *
   * @param options Overrides the default clock, timeouts, limits and logger.
   * @throws {RangeError} An option is out of range.
   * @throws {TypeError} An option is unknown.
   */
  constructor(options: NodeOptions = {}) {
    super();
    FORMS.create.check(arguments);
    options = optionsOrEmpty(options);
    checkNames(options, NODE_OPTIONS, "a Node");
    const {
      clock = NODE_DEFAULTS.clock,
      random = Math.random,
      log: output = (...args) => this.#sender.transport?.log?.(...args),
    } = options;
    const log = new NodeLog(output, (facts) => this.beforeLog(facts));
    const mistakes = this.#createMistakeLogger(log, options.log);
    const sender = new Sender(options.firstMsgId, random);
    const identity = this.#identity;
    const parts = { node: this as AnyNode, clock, identity, log, sender };

    this.random = this.#wrapRandom(random);
    this.#clock = clock;
    this.#log = log;
    this.#sender = sender;
    this.#replier = new Replier(
      parts,
      this.ordersReplies,
      options.replyLimitMs,
    );
    this.#handlers = new Handlers(this.#replier, options.maxRunning);
    const isSendOverridden = () => overridesSend(this);
    const rpcSender = new RpcSender({ ...parts, isSendOverridden });
    this.#rpcSender = rpcSender;
    this.#rpcs = new Rpcs({ ...parts, rpcSender }, options);
    this.#timers = new Timers(clock, log);

    attachWatcher(this.#handlers, this.#rpcs, this.#timers);
    this.#startedAt = clock.now();
    connectHooks(this, {
      options,
      identity,
      sender,
      log,
      rpcSender,
      rpcs: this.#rpcs,
      cleanUps: this.#cleanUps,
      receivedCount: () => this.#receivedCount,
      uptimeMs: () => this.#uptimeMs,
    });
    setMistakeLogger(this, mistakes);
  }

  /**
   * Creates the logger for API misuse. It falls back to the console if the node
   * and its transport have no `log` function.
   */
  #createMistakeLogger(
    log: NodeLog,
    ownOutput: NodeOptions["log"],
  ): MistakeLogger {
    return new MistakeLogger((text) => {
      const output = ownOutput ?? this.#sender.transport?.log;
      if (output) log.warnOfMistake(text);
      else CONSOLE_MISTAKE_LOGGER.warn(text, text);
    });
  }

  /** Adds a warning for calls such as `node.random(10)`. */
  #wrapRandom(random: () => number): () => number {
    return (...args: unknown[]) => {
      // `Array.from({ length }, node.random)` passes `undefined` and an index,
      // and is fine.
      if (args[0] !== undefined) FORMS.random.check(args, this);
      return random();
    };
  }

  // Receive

  /**
   * Handles one line of input. A reply settles its RPC. A request goes to the
   * handler of its type, whose result goes to the transport as `<type>_ok`.
   *
   * It never throws. An invalid message is logged and counted, and its sender gets
   * an error reply if possible.
   *
   * @param line One message as JSON. Empty lines are ignored.
   * @param readableAt The time at which the line became readable, in ms on the
   * node's clock ({@linkcode Node.now}); by default now. The time limit for the
   * reply starts then.
   */
  receive(line: string, readableAt?: number): void {
    if (!isValidReceiveCall(arguments.length, line, readableAt)) {
      FORMS.receive.check(arguments, this);
    }
    if (line === "") return;
    let message: Message;
    try {
      message = decode(line);
    } catch (error) {
      // `decode` reports an invalid line with this class of error.
      this.reject(String(line), error as InvalidMessageError, readableAt);
      return;
    }
    this.#receivedCount++;
    const { src, body: { in_reply_to } } = message;
    if (in_reply_to === undefined) return this.#dispatch(message, readableAt);
    const outcome = this.#rpcs.settle(message);
    if (outcome !== "replied") {
      this.#log.write(
        "debug",
        `${outcome} reply to ${in_reply_to} from ${src}`,
      );
    }
  }

  // Dispatch

  /**
   * Sets the handler of a type of request.
   *
   * The handler of `init` runs when the node knows its id, before `init_ok` is
   * sent. If it fails, its error is the reply, and the next `init` runs it again.
   * Other requests are handled while it runs, so that nodes whose `init` handlers
   * send each other RPCs don't block each other.
   *
   * In a node with a protocol, the compiler checks the request's fields and the
   * reply's fields. The handler of `init` is always allowed.
   *
   * @example Pass on the time limit of a request
   * ```ts
   * import { TestNode } from "@gyre/node/testing";
   * import { assertEquals } from "@std/assert";
   *
   * const test = new TestNode((node) => {
   *   node.on("get", async (_, limits) => {
   *     const { value } = await node.rpc("n2", { type: "read" }, limits);
   *     return { value };
   *   });
   * });
   * await test.deliver({ src: "c1", body: { type: "get", msg_id: 1, deadline_ms: 300 } });
   * assertEquals(test.sent()[0]?.body.deadline_ms, 300);
   * await test.advance(300);
   * assertEquals(test.sent()[0]?.body.text, "no reply from n2 within 300 ms");
   * ```
   *
   * @param handler Returns the reply's body, or nothing for no reply. It may be async.
   * @param options The time limit for replies.
   * @throws {Error} The type already has a handler.
   * @throws {TypeError} `type` is not a string, or `handler` is not a function.
   * @throws {RangeError} `replyLimitMs` is below 1, or not a number.
   * @typeParam B The fields of the request's body, in a node without a protocol.
   * @typeParam T The request's type. Inferred.
   * @typeParam F The handler's type. Inferred.
   */
  on<
    B = Body,
    T extends HandledType<Handled> = HandledType<Handled>,
    F extends HandlerOf<Handled, T> = HandlerOf<Handled, T>,
  >(
    type: T,
    handler: CheckedHandler<Handled, T, B, F>,
    options: HandlerOptions = {},
  ): void {
    FORMS.on.check(arguments, this);
    this.#handlers.set(
      type,
      // The protocol's types exist only at compile time, so the table is untyped.
      handler as unknown as Handler,
      optionsOrEmpty(options),
    );
  }

  /** Passes a request to its handler, or replies with an error if it can't be handled. */
  #dispatch(message: Message, readableAt = this.#clock.now()): void {
    const { type, deadline_ms } = message.body;
    const origin = originOf(message, readableAt);
    this.#replier.requestTimes.recordLatest(message.src, readableAt);
    if (type === "init") return this.#init(message, origin);
    if (!this.#identity.isInitialized) {
      return this.#replier.refuse(
        origin,
        ErrorCode.temporarilyUnavailable,
        `${message.dest} has not been initialized yet`,
      );
    }
    const handler = this.#handlers.get(type);
    if (handler === undefined) {
      return this.#replier.refuse(
        origin,
        ErrorCode.notSupported,
        `message type ${show(type)} is not supported`,
      );
    }
    if (deadline_ms === undefined || deadline_ms === null) {
      return this.#handlers.run(handler, message, origin);
    }
    if (typeof deadline_ms !== "number" || deadline_ms < 0) {
      return this.#replier.refuse(
        origin,
        ErrorCode.malformedRequest,
        "'deadline_ms' is not a number from 0",
      );
    }
    const deadline = this.#clock.now() + deadline_ms;
    this.#handlers.run(handler, message, origin, { deadline });
  }

  /** Takes the node's id from the first valid `init`, and runs the handler of `init`. */
  #init(message: Message, origin: TimedOrigin): void {
    const init = readInit(message.body, this.#identity);
    if ("problem" in init) {
      return this.#replier.refuse(
        origin,
        ErrorCode.malformedRequest,
        `init: ${init.problem}`,
      );
    }
    if (!this.#identity.isInitialized) {
      this.#identity.adopt(init, message.id);
      const { nodeId, nodeIds } = this.#identity;
      this.#log.write("info", `initialized as ${nodeId} of ${nodeIds}`);
      this.#timers.start();
    }
    const handler: Handler = (request, limits) =>
      this.#handlers.initialize(request, limits);
    this.#handlers.run(handler, message, origin);
  }

  // Reply

  /**
   * Replies to a request before its handler has returned, or after it has returned
   * nothing. A request without a `msg_id` gets no reply.
   *
   * @param request The request, with its original `src`, `type` and `msg_id`.
   * @param body The reply's body: see {@linkcode ReplyBody}.
   * @throws {Error} The node has no transport.
   * @throws {TypeError} The body is not a plain object, or its `type` is not a string.
   * @throws {RangeError} The message is nested deeper than
   * {@linkcode MAX_DEPTH}, or has more than {@linkcode MAX_PARTS}.
   */
  reply(request: Message<{ type: string } & BodyIds>, body: ReplyBody): void {
    FORMS.reply.check(arguments, this);
    this.#replier.replyTo(request, body);
  }

  // Send

  /**
   * Sends a message that expects no reply. It has no `msg_id`, because a node
   * replies to every message that has one.
   *
   * An override of this method is also called with the request of each RPC. If the
   * override forwards that body or a spread copy, even later or twice, the node
   * adds the RPC's `msg_id`. If it drops the request, the RPC times out. A newly
   * built body is treated as the request if it is the first message that the
   * override sends synchronously to the RPC's destination.
   *
   * @param body The body. A `msg_id` in it is ignored.
   * @returns A number that is unique among this node's messages. It is negative
   * for an overdue reply to a client, which is dropped.
   * @throws {Error} The node has no transport, or has not been initialized.
   * @throws {TypeError} `dest`, or the body's `type` or `in_reply_to`, is invalid.
   * @throws {RangeError} The message is nested deeper than
   * {@linkcode MAX_DEPTH}, or has more than {@linkcode MAX_PARTS}.
   */
  send<T extends string>(
    dest: string,
    // `CheckedBody<Asked, string>` lets a subclass with a protocol override this method.
    body: CheckedBody<Asked, T> | CheckedBody<Asked, string>,
  ): number;
  send(dest: string, body: SendBody): number {
    if (!isValidSendCall(arguments.length, dest, body)) {
      FORMS.send.check(arguments, this);
    }
    const rpcId = this.#rpcSender.sendIfRpcRequest(dest, body);
    if (rpcId !== undefined) return rpcId;
    const expiresAt = this.#replier.applyTimeLimit(dest, body);
    // A dropped reply takes no message id. The negated count of drops is unique, too.
    if (expiresAt === "overdue") return -this.#replier.limits.droppedCount;
    return this.#sender.sendOneWay(
      this.#identity.nodeId,
      dest,
      body,
      expiresAt,
    );
  }

  // RPC

  /**
   * Sends an RPC, and resolves with the reply's body. Rejects with an
   * {@linkcode RpcError}: the error reply, a timeout (code 0), or a cancellation
   * (code 13). It also rejects with the errors that the variant with a callback
   * throws.
   *
   * @param dest The node or service to ask.
   * @param body The request. The node adds the `msg_id`.
   * @param options The RPC's timeout, deadline and abort signal.
   * @typeParam T The fields of the reply. With a protocol, the type of the request.
   */
  rpc<const T = Body>(
    dest: string,
    body: CheckedBody<Asked, T>,
    options?: RpcOptions,
  ): Promise<RpcReply<Asked, T>>;
  /**
   * Sends an RPC, and calls the callback exactly once, with the reply's body or an
   * {@linkcode RpcError}. It needs no timer and no promise of its own. If the
   * transport delivers synchronously, the callback may run before this returns.
   *
   * @param dest The node or service to ask.
   * @param body The request. The node adds the `msg_id`.
   * @param callback Called with the outcome.
   * @param options The RPC's timeout, deadline and abort signal.
   * @returns The RPC's `msg_id`.
   * @throws {RpcError} Nothing was sent: no time is left (code 0), too many
   * RPCs are pending (11), the receiver's name is longer than 255 characters
   * (12), or the node is closed or the signal aborted (13).
   * @throws {RangeError} `timeoutMs` is not between 1 ms and 24 days,
   * `deadline` is not a number, or the message is nested deeper than
   * {@linkcode MAX_DEPTH} or has more than {@linkcode MAX_PARTS}.
   * @throws {TypeError} `dest` or the body's `type` is invalid, or the body has
   * an `in_reply_to`.
   * @throws {Error} The node has no transport, or has not been initialized.
   * @typeParam T The fields of the reply. With a protocol, the type of the request.
   */
  rpc<const T = Body>(
    dest: string,
    body: CheckedBody<Asked, T>,
    callback: RpcCallback<RpcReply<Asked, T>>,
    options?: RpcOptions,
  ): number;
  rpc(
    dest: string,
    body: SendBody,
    // deno-lint-ignore no-explicit-any -- the overloads have the types
    callbackOrOptions?: RpcOptions | RpcCallback<any>,
    options?: RpcOptions,
    // deno-lint-ignore no-explicit-any -- as above
  ): any {
    if (
      !isValidRpcCall(arguments.length, dest, body, callbackOrOptions, options)
    ) {
      return repairRpc(this, Node.prototype.rpc, arguments);
    }
    if (typeof callbackOrOptions === "function") {
      return this.#rpcs.start(dest, body, options ?? {}, callbackOrOptions);
    }
    // An executor function would keep the body in memory until the RPC ends.
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    try {
      this.#rpcs.start(
        dest,
        body,
        callbackOrOptions ?? {},
        (error, reply) => error ? reject(copyIfFrozen(error)) : resolve(reply),
      );
    } catch (error) {
      reject(error);
    }
    return promise;
  }

  /** The number of pending RPC callbacks. */
  get pendingCount(): number {
    return this.#rpcs.size;
  }

  // For handlers: ids, services and timers

  /**
   * This node's id, such as "n1". Empty before `init`; reading it then logs a
   * warning.
   */
  get nodeId(): string {
    if (!this.#identity.isInitialized) {
      this.#log.reportEarlyRead("nodeId");
    }
    return this.#identity.nodeId ?? "";
  }

  /**
   * The ids of all nodes of the cluster, including this one. Empty before
   * `init`; reading them then logs a warning. The list is frozen: copy it to
   * change it.
   */
  get nodeIds(): readonly string[] {
    if (!this.#identity.isInitialized) {
      this.#log.reportEarlyRead("nodeIds");
    }
    return this.#identity.nodeIds;
  }

  static {
    definePeers(Node.prototype, (node) => {
      if (!node.#identity.isInitialized) {
        node.#log.reportEarlyRead("peers");
      }
      return node.#identity.peers;
    });
  }

  /**
   * Creates a client for one of Maelstrom's key-value stores.
   *
   * @param service The store. {@linkcode Kv} describes their consistency.
   * @typeParam V The type of the values.
   */
  kv<V = unknown>(service: KvService): Kv<V> {
    FORMS.kv.check(arguments, this);
    // The cast allows the store's requests, which the node's protocol doesn't list.
    return new Kv<V>(this as AnyNode, service);
  }

  /**
   * Gets a timestamp from Maelstrom's service `lin-tso`: an integer greater than
   * all timestamps that any node received before this call.
   *
   * @param options The RPC's timeout, deadline and abort signal.
   */
  async tso(options?: RpcOptions): Promise<number> {
    FORMS.tso.check(arguments, this);
    const body = { type: "ts" };
    // The cast allows `ts`, which the node's protocol doesn't list.
    const { ts } = await (this as AnyNode)
      .rpc<{ ts: number }>("lin-tso", body, optionsOrEmpty(options));
    return ts;
  }

  /** The time on the node's monotonic clock, in ms. Deadlines refer to it. */
  now(): number {
    if (arguments.length > 0) FORMS.now.check(arguments, this);
    return this.#clock.now();
  }

  /**
   * Calls a function at a fixed interval, from `init` until the node closes.
   * Errors it throws are logged.
   *
   * @param ms The interval in ms, from 1 to 24 days.
   * @param fn The function. If it is async, the next call does not wait for it.
   * @returns A function that stops the calls.
   * @throws {RangeError} `ms` is out of range.
   */
  every(ms: number, fn: () => unknown): () => void {
    FORMS.every.check(arguments, this);
    return this.#timers.every(ms, fn);
  }

  /**
   * Calls a function once after a delay, unless the node closes first. Errors it
   * throws are logged.
   *
   * @param ms The delay in ms, from 0 to 24 days.
   * @param fn The function. It may be async.
   * @returns A function that cancels the call.
   * @throws {RangeError} `ms` is out of range.
   */
  after(ms: number, fn: () => unknown): () => void {
    FORMS.after.check(arguments, this);
    return this.#timers.after(ms, fn);
  }

  /**
   * Resolves after a delay. Rejects with the signal's reason if the signal is
   * aborted, and with an {@linkcode RpcError} of code 13 if the node closes. A
   * rejection caused by closing need not be caught: see {@linkcode Node.unhandled}.
   *
   * @param ms The delay in ms, from 0 to 24 days.
   * @param options `signal` ends the wait early.
   * @throws {RangeError} `ms` is out of range.
   */
  sleep(
    ms: number,
    options: { signal?: AbortSignal | undefined } = {},
  ): Promise<void> {
    try {
      FORMS.sleep.check(arguments, this);
    } catch (error) {
      return Promise.reject(error);
    }
    // The timer is set through `this.after`, so that an override also sees sleeps.
    return this.#timers.sleep(
      ms,
      optionsOrEmpty(options).signal,
      (delayMs, fn) => this.after(delayMs, fn),
    );
  }

  /** The default timeout of RPCs, in ms. */
  get rpcTimeoutMs(): number {
    return this.#rpcs.defaultTimeoutMs;
  }

  /**
   * The time limit for replies to clients, in ms: see
   * {@linkcode NodeOptions.replyLimitMs}.
   */
  get replyLimitMs(): number {
    return this.#replier.limits.defaultMs;
  }

  /** Returns the node's counters. */
  stats(): NodeStats {
    FORMS.stats.check(arguments, this);
    return {
      ...this.#rpcs.stats(),
      invalid_lines: this.#invalidLineCount,
      uptime_ms: this.#uptimeMs,
      received: this.#receivedCount,
      sent: this.#sender.sentCount,
      dropped_replies: this.#replier.limits.droppedCount +
        (this.#sender.transport?.droppedReplies ?? 0),
      running: this.#handlers.running.size,
      failures: this.#log.failureCount,
    };
  }

  get #uptimeMs(): number {
    return Math.round(this.#clock.now() - this.#startedAt);
  }

  // For transports

  /** Sets the node's transport. */
  connect(transport: Transport): void {
    FORMS.connect.check(arguments, this);
    this.#sender.transport = transport;
    this.#log.onConnected();
  }

  /**
   * Logs and counts input that is not a valid message. If possible, a request gets
   * an error reply, and a reply ends its RPC with error 13.
   *
   * @param line The input, or its start.
   * @param readableAt The time at which the line became readable: see
   * {@linkcode Node.receive}.
   */
  reject(line: string, error: Error, readableAt?: number): void {
    FORMS.reject.check(arguments, this);
    this.#invalidLineCount++;
    const excerpt = JSON.stringify(line.slice(0, MAX_LOGGED_LENGTH));
    const { nodeId, nodeIds } = this.#identity;
    const hint = this.#sender.transport?.hintFor?.(line, nodeId, nodeIds);
    const warning = `invalid line: ${error.message}: ${excerpt}`;
    this.#log.write("warn", hint ? `${warning}; ${hint}` : warning);
    const reply = error instanceof SkippedLineError
      ? error.reply
      : findReplyIn(line);
    if (reply !== undefined && nodeId !== undefined) {
      this.#rpcs.settle(replaceUnreadableReply(reply, nodeId, error.message));
    }
    if (error instanceof InvalidMessageError && error.replyTo) {
      const { src, dest, msgId } = error.replyTo;
      // Before `init`, the reply is sent from the line's `dest`, which is "" if invalid.
      const hasOwnAddress = nodeId !== undefined || dest !== "";
      if (!hasOwnAddress) return;
      this.#replier.refuse(
        { src, dest, type: UNKNOWN_TYPE, msgId, readableAt },
        ErrorCode.malformedRequest,
        error.message,
      );
    }
  }

  /**
   * Logs and counts an unhandled promise rejection, unless closing the node caused
   * it. `serve` calls this for every unhandled rejection in the process.
   */
  unhandled(reason: unknown): void {
    FORMS.unhandled.check(arguments, this);
    if (isShutdownError(reason)) return;
    this.#log.reportFailure("a promise that nobody handles", reason);
  }

  /**
   * Closes the node: stops its timers, rejects sleeps, cancels all pending RPCs,
   * and waits for running handlers. Repeated calls wait for the same shutdown.
   * While cancelling RPCs, the node yields to the event loop every 2 ms.
   *
   * @param graceMs The longest wait for handlers, in ms from 0 to 24 days, or
   * `Infinity`. The default is 1000.
   * @throws {RangeError} `graceMs` is neither between 0 and 24 days nor
   * `Infinity`. The node stays open.
   */
  async close(graceMs: number = DEFAULT_GRACE_MS): Promise<void> {
    FORMS.close.check(arguments, this);
    if (!isInRange(graceMs, 0, MAX_DELAY_MS) && graceMs !== Infinity) {
      const range = `from 0 to ${MAX_DELAY_MS} ms (24 days), or Infinity`;
      throw new RangeError(
        `'graceMs' must be ${range}, got ${quoteIfString(graceMs)}`,
      );
    }
    if (this.#closing === undefined) {
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#closing = promise; // set first, because a callback may call `close` again
      resolve(this.#close(graceMs));
    }
    await this.#closing;
  }

  async #close(graceMs: number): Promise<void> {
    this.#timers.stop();
    const grace = Promise.withResolvers<void>();
    // The timer starts first, so that cancelling RPCs counts towards the grace period.
    const cancelTimer = graceMs === Infinity
      ? () => {}
      : this.#clock.setTimer(grace.resolve, Math.ceil(graceMs));
    await this.#rpcs.close();
    await Promise.race([Promise.all(this.#handlers.running), grace.promise]);
    cancelTimer();
    const count = this.#handlers.running.size;
    if (count > 0) {
      const subject = count === 1 ? "1 handler was" : `${count} handlers were`;
      this.#log.write("warn", `${subject} still running after ${graceMs} ms`);
    }
    for (const cleanUp of this.#cleanUps) this.#log.guard("closing", cleanUp);
  }
}

/** Adds the `peers` property of {@linkcode NodePeers} to a node. */
// This merges `peers` into the class's type. Through `Pick`, it stays abstract for
// subclasses, which may thus define it as a field or as a getter.
export interface Node<Handled = Untyped, Asked = Handled>
  extends Pick<NodePeers, "peers"> {}

/** Saved at load time, so that a patch of the prototype also counts as an override. */
const originalSend: unknown = Node.prototype.send;

/** Whether a subclass or an assignment has replaced a node's `send`. */
export function overridesSend(node: { send: unknown }): boolean {
  return node.send !== originalSend;
}

/**
 * A node with any protocol, or none.
 *
 * @example Handlers for any node
 * ```ts
 * import type { AnyNode } from "@gyre/node";
 *
 * function ping(node: AnyNode): void {
 *   node.on("ping", () => ({}));
 * }
 * ```
 */
// deno-lint-ignore no-explicit-any -- only `any` accepts every protocol
export type AnyNode = Node<any, any>;

/**
 * A node that sends the requests of a protocol, or any requests
 * ({@linkcode Untyped}). The protocol that it handles is unconstrained.
 *
 * @typeParam Asked The requests that it sends.
 */
// deno-lint-ignore no-explicit-any -- as above
export type AskingNode<Asked> = Node<any, Asked>;

export { LOG_LEVELS } from "./options.ts";
export type {
  Handler,
  HandlerOptions,
  HandlerResult,
  LogLevel,
  NodeOptions,
  NodeStats,
  ReplyBody,
  RpcOptions,
  SendBody,
  Transport,
};
