/** A Maelstrom node: identity, handlers, sending, RPCs. */
import {
  type Body,
  decode,
  dropNullIds,
  encode,
  InvalidMessageError,
  type Message,
  show,
} from "../rpc/message.ts";
import {
  MAX_PENDING,
  type PendingRpcsStats,
  type RpcCallback,
} from "../rpc/pending_rpcs.ts";
import type { ReapReport } from "../rpc/reaper.ts";
import { checkNames } from "../util/check_names.ts";
import {
  checkLimit,
  type Clock,
  isFrom,
  MAX_DELAY_MS,
  shown,
} from "../util/clock.ts";
import { deferred } from "../util/deferred.ts";
import { ErrorCode } from "../util/errors.ts";
import {
  describe,
  errorLocation,
  guard,
  isThenable,
  stackOf,
} from "../util/guard.ts";
import { plural } from "../util/plural.ts";
import { isShutDown, own } from "../util/shut_down.ts";
import type { RpcOptions } from "./call_options.ts";
import type {
  CheckedHandler,
  Handler,
  HandlerOf,
  HandlerResult,
  ReplyBody,
  SendBody,
} from "./handler.ts";
import { launchOf, NOT_LAUNCHED, problemOfInit } from "./init.ts";
import { Kv, type KvService } from "./kv.ts";
import {
  HANDLER_OPTIONS,
  type HandlerOptions,
  type LogLevel,
  MAX_FIRST_MSG_ID,
  MAX_RUNNING,
  NODE_DEFAULTS,
  NODE_OPTIONS,
  type NodeOptions,
  type Transport,
} from "./options.ts";
import type {
  BodyIds,
  HandledType,
  ReplyOf,
  RequestBody,
  RequestType,
  Untyped,
  WithoutProtocol,
} from "./protocol.ts";
import { copyOf, originOf, requestTypeOf } from "./replies.ts";
import { type LogFacts, NotConnectedError } from "./log_facts.ts";
import { Replier } from "./replier.ts";
import { ReplyLimits } from "./reply_limits.ts";
import { Rpcs } from "./rpcs.ts";
import { Timers } from "./timers.ts";
import { setWarningLog, warnOfWallClock } from "./wall_clock.ts";

export { LOG_LEVELS } from "./options.ts";
export type {
  Handler,
  HandlerOptions,
  HandlerResult,
  LogLevel,
  NodeOptions,
  ReplyBody,
  RpcOptions,
  SendBody,
  Transport,
};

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
 * ({@linkcode Untyped}). It may handle any.
 *
 * @typeParam Asked The requests that it sends.
 */
// deno-lint-ignore no-explicit-any -- as above
export type AskingNode<Asked> = Node<any, Asked>;

/** All nodes are initialized within this many ms of each other: Maelstrom gives each that long to answer `init`. */
const SET_UP_MS = 10_000;

/** The limits of a request without `deadline_ms`. */
const NO_LIMITS: RpcOptions = Object.freeze({});

/** Counters of a node. */
export interface NodeStats extends PendingRpcsStats {
  /** Input lines that were not valid messages. */
  invalid_lines: number;
  /** Ms since the node was created. */
  uptime_ms: number;
  /** Messages received. */
  received: number;
  /** Messages sent. */
  sent: number;
  /** Replies that were dropped because their clients had timed out. */
  dropped_replies: number;
  /** Async handlers that are running. */
  running: number;
  /** Errors thrown by handlers, callbacks and logs, and unhandled promise rejections. */
  failures: number;
}

/**
 * Returns a node's id, or `undefined` before `init`. Unlike
 * {@linkcode Node.nodeId}, it never logs a warning.
 */
export let idOf: (node: AnyNode) => string | undefined;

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
 * @typeParam Handled The protocol that it handles: see {@linkcode Exchange}. By default any requests.
 * @typeParam Asked The protocol of the requests that it sends. By default the same.
 */
export class Node<Handled = Untyped, Asked = Handled> {
  static {
    // A node of another copy of this module has no such #nodeId.
    idOf = (node) =>
      #nodeId in (node as object) ? node.#nodeId : node.nodeId || undefined;
  }

  /** Returns a random number from 0 to below 1. */
  readonly random: () => number;
  readonly #clock: Clock;
  readonly #log: (
    level: LogLevel,
    text: string,
    ...place: [place?: string]
  ) => void;
  readonly #rpcs: Rpcs;
  readonly #startedAt: number;
  readonly #handlers: Map<string, Handler> = new Map();
  readonly #timers: Timers;
  readonly #replyLimits: ReplyLimits;
  readonly #replier: Replier;
  readonly #running: Set<Promise<void>> = new Set();
  readonly #maxRunning: number;
  #transport: Transport | undefined;
  #nodeId: string | undefined;
  #launch = NOT_LAUNCHED;
  /** The warning about an identity that was read before `init`. */
  #earlyRead: string | undefined;
  /** Whether `log` is running. It may read the id before `init`. */
  #isLogging = false;
  #nodeIds: readonly string[] = [];
  /** State of `init`: not done, running, or done. */
  #initialized: Promise<ReplyBody> | boolean = false;
  #nextMsgId: number;
  /** Whether the next call of {@linkcode Node.send}, which subclasses may override, is for an RPC. */
  #sendsRpc = false;
  #closing: Promise<void> | undefined;
  #received = 0;
  #sent = 0;
  #invalidLines = 0;
  #failures = 0;

  /**
   * Creates a node. It gets its id from `init`.
   *
   * @param options Clock, timeouts, limits and log.
   * @throws {RangeError} An option is out of range.
   * @throws {TypeError} An option is unknown.
   */
  constructor(options: NodeOptions = {}) {
    checkNames(options, NODE_OPTIONS, "a Node");
    const {
      clock = NODE_DEFAULTS.clock,
      rpcTimeoutMs = NODE_DEFAULTS.rpcTimeoutMs,
      reapIntervalMs,
      inputGraceMs = NODE_DEFAULTS.inputGraceMs,
      replyLimitMs = NODE_DEFAULTS.replyLimitMs,
      maxPending = NODE_DEFAULTS.maxPending,
      firstMsgId = NODE_DEFAULTS.firstMsgId,
      maxRunning = NODE_DEFAULTS.maxRunning,
      random = Math.random,
      log = (...line) => this.#transport?.log?.(...line),
      onReap = () => {},
    } = options;
    checkLimit(maxPending, "maxPending", 0, MAX_PENDING);
    checkLimit(maxRunning, "maxRunning", 1, MAX_RUNNING);
    checkLimit(firstMsgId, "firstMsgId", 0, MAX_FIRST_MSG_ID);
    this.#replyLimits = new ReplyLimits(
      replyLimitMs,
      (level, text) => this.#log(level, text),
    );
    this.#timers = new Timers(clock, (what, fn) => this.#guard(what, fn));
    this.#nextMsgId = firstMsgId;
    this.random = random;
    this.#clock = clock;
    this.#maxRunning = maxRunning;
    this.#log = (...line) => {
      this.#isLogging = true;
      guard(() => log(...line), () => this.#failures++);
      this.#isLogging = false;
    };
    this.#startedAt = clock.now();
    this.#replier = new Replier({
      limits: this.#replyLimits,
      firstMsgId,
      now: () => this.#clock.now(),
      nodeIds: () => this.#nodeIds,
      transportDropsOverdue: () => this.#transport?.sendReply !== undefined,
      nextMsgId: () => this.#nextMsgId++,
      transmit: ({ src, dest }, reply, expiresAt) =>
        this.#transmit(
          this.#nodeId ?? dest,
          src,
          reply,
          reply.msg_id!,
          expiresAt,
        ),
      log: (level, text, facts) => this.#logFacts(facts, level, text),
      failed: (what, error, facts) => this.#failed(what, error, facts),
    });
    const warn = (text: string) => this.#log("warn", text);
    this.#rpcs = new Rpcs({
      clock,
      timeoutMs: rpcTimeoutMs,
      maxPending,
      reapIntervalMs,
      inputGraceMs,
      transport: () => this.#transport,
      send: (dest, body) => this.#sendRpc(dest, body),
      reaped: (report) => this.#reaped(report, onReap),
      failed: (what, error) => this.#failed(what, error),
      warn,
    });
    setWarningLog(this, warn);
  }

  /** This node's id, such as "n1". Empty before `init`; reading it then logs a warning. */
  get nodeId(): string {
    return this.#nodeId ?? this.#readEarly("nodeId");
  }

  /** The ids of all nodes of the cluster, including this one. Empty before `init`; reading them then logs a warning. */
  get nodeIds(): readonly string[] {
    if (this.#nodeId === undefined) this.#readEarly("nodeIds");
    return this.#nodeIds;
  }

  /** Logs a warning once, as soon as there is a log. Returns the empty id. */
  #readEarly(property: string): string {
    if (this.#earlyRead !== undefined || this.#isLogging) return "";
    this.#earlyRead =
      `node.${property} was read before init, when it is empty: read it in a handler, such as that of "init", not while the node is set up`;
    if (this.#transport) {
      this.#logFacts({ kind: "early-read" }, "warn", this.#earlyRead);
    }
    return "";
  }

  /**
   * Whether an earlier process of this node has run, whose memory is lost;
   * `false` before `init`. The field `restarted` of `init` says so. Without it,
   * the message number of `init` does: Maelstrom numbers all messages of a run
   * from 0, and initializes all nodes before it stops one. So only a first `init`
   * has a number below twice the number of nodes. With neither of them this is
   * always `false`.
   */
  get isRestarted(): boolean {
    return this.#launch.isRestarted;
  }

  /**
   * Whether each node may start at any time, as on a real network; `false` before
   * `init`. Launchers say so with the field `restarted` of `init`. Maelstrom
   * doesn't send it. It initializes all nodes before anything else, the first one
   * last.
   */
  get startsIndependently(): boolean {
    return this.#launch.startsIndependently;
  }

  /**
   * Whether the node has run without its journal since it last used it; `false`
   * before `init`. Launchers say so with the field `journal_outdated` of `init`. A
   * `Replica` then starts with an empty journal.
   */
  get isJournalOutdated(): boolean {
    return this.#launch.isJournalOutdated;
  }

  /**
   * Whether the other nodes have probably started, so that this node may send them
   * messages on its own. Maelstrom stops reading the output of a node that sends a
   * message to a node that it has not started. This is `true` once the node has
   * received more than `init`, or 10 s after it was created; from `init` on if
   * nodes start independently.
   */
  get mayContactPeers(): boolean {
    return this.#received > 1 || this.startsIndependently ||
      this.#uptimeMs >= SET_UP_MS;
  }

  /**
   * The size of the largest message that other nodes can get, in bytes of UTF-8;
   * `Infinity` if there is no known limit. The field `max_message_bytes` of `init`
   * sets it, or the {@linkcode Transport}; the lower one applies.
   */
  get maxMessageBytes(): number {
    return Math.min(
      this.#launch.maxMessageBytes,
      this.#transport?.maxMessageBytes ?? Infinity,
    );
  }

  get #uptimeMs(): number {
    return Math.round(this.#clock.now() - this.#startedAt);
  }

  /** The number of pending RPC callbacks. */
  get pendingCount(): number {
    return this.#rpcs.size;
  }

  /** The time on the node's monotonic clock, in ms. Deadlines refer to it. */
  now(): number {
    return this.#clock.now();
  }

  /** The default timeout of RPCs, in ms. */
  get rpcTimeoutMs(): number {
    return this.#rpcs.timeoutMs;
  }

  /** The time limit for replies to clients, in ms: see {@linkcode NodeOptions.replyLimitMs}. */
  get replyLimitMs(): number {
    return this.#replyLimits.defaultMs;
  }

  /** The time that the reaper's timer is armed for, in ms on the node's clock; `Infinity` without a timer. For subclasses that observe the node, such as the simulator's. */
  protected get nextReapAt(): number {
    return this.#rpcs.nextReapAt;
  }

  /** Called with the facts of the next log line. For the same subclasses. */
  protected beforeLog(_facts: LogFacts): void {}

  /** Returns the node's counters. */
  stats(): NodeStats {
    return {
      ...this.#rpcs.stats(),
      invalid_lines: this.#invalidLines,
      uptime_ms: this.#uptimeMs,
      received: this.#received,
      sent: this.#sent,
      dropped_replies: this.#replyLimits.dropped +
        (this.#transport?.droppedReplies ?? 0),
      running: this.#running.size,
      failures: this.#failures,
    };
  }

  /** Sets the node's transport. */
  connect(transport: Transport): void {
    const isFirst = this.#transport === undefined;
    this.#transport = transport;
    if (isFirst && this.#earlyRead) {
      this.#logFacts({ kind: "early-read" }, "warn", this.#earlyRead);
    }
  }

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
   * @throws {RangeError} `replyLimitMs` is out of range.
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
    if (typeof type !== "string") {
      throw new TypeError(
        `A handler's 'type' must be a string, got ${show(type)}`,
      );
    }
    if (typeof handler !== "function") {
      throw new TypeError(
        `The handler for '${type}' must be a function, got ${show(handler)}`,
      );
    }
    if (this.#handlers.has(type)) {
      throw new Error(`Cannot set a second handler for '${type}'`);
    }
    checkNames(options, HANDLER_OPTIONS, "a handler");
    const { replyLimitMs } = options;
    if (replyLimitMs !== undefined) this.#replyLimits.set(type, replyLimitMs);
    this.#handlers.set(type, handler as unknown as Handler);
  }

  /**
   * Sends a message that expects no reply. It has no `msg_id`, because a node
   * replies to every message that has one.
   *
   * @param body The body. A `msg_id` in it is ignored.
   * @returns A number that is unique among this node's messages.
   * @throws {Error} The node has no transport, or has not been initialized.
   * @throws {TypeError} `dest`, or the body's `type` or `in_reply_to`, is invalid.
   * @throws {RangeError} The message is nested deeper than {@linkcode MAX_DEPTH}, or has more than {@linkcode MAX_PARTS}.
   */
  send(dest: string, body: WithoutProtocol<Asked, SendBody>): number;
  /**
   * Sends a request of the node's protocol that expects no reply.
   *
   * @returns A number that is unique among this node's messages.
   */
  send<T extends RequestType<Asked>>(
    dest: string,
    body: RequestBody<Asked, T>,
  ): number;
  send(dest: string, body: SendBody): number {
    const expectsReply = this.#sendsRpc;
    this.#sendsRpc = false;
    const { type, in_reply_to } = body;
    let expiresAt: number | undefined;
    if (in_reply_to !== undefined && in_reply_to !== null) {
      const readableAt = this.#replyLimits.readableAt({ src: dest });
      const request = { src: dest, type: requestTypeOf(type), readableAt };
      expiresAt = this.#replyLimits.expiryOf(request, this.#nodeIds);
      if (this.#replier.hasExpired(request, expiresAt)) {
        return this.#nextMsgId;
      }
    }
    const number = this.#nextMsgId++;
    const sent = copyOf(body);
    if (expectsReply || sent["msg_id"] !== undefined) {
      sent["msg_id"] = expectsReply ? number : undefined;
    }
    dropNullIds(sent);
    this.#transmit(this.#nodeId ?? "", dest, sent, number, expiresAt);
    return number;
  }

  /**
   * Replies to a request before its handler has returned, or after it has returned
   * nothing. A request without a `msg_id` gets no reply.
   *
   * @param request The request, with its original `src`, `type` and `msg_id`.
   * @param body The reply's body: see {@linkcode ReplyBody}.
   * @throws {Error} The node has no transport.
   * @throws {TypeError} The body is not a plain object, or its `type` is not a string.
   * @throws {RangeError} The message is nested deeper than {@linkcode MAX_DEPTH}, or has more than {@linkcode MAX_PARTS}.
   */
  reply(request: Message<{ type: string } & BodyIds>, body: ReplyBody): void {
    this.#replier.replyTo(request, body);
  }

  /**
   * Sends an RPC, and resolves with the reply's body. Rejects with an
   * {@linkcode RpcError}: the error reply, a timeout (code 0), or a cancellation
   * (code 13). It also rejects with the errors that the variant with a callback
   * throws.
   *
   * @param dest The node or service to ask.
   * @param body The request. The node adds the `msg_id`.
   * @param options Timeout, deadline and signal.
   */
  rpc<R = Body>(
    dest: string,
    body: WithoutProtocol<Asked, SendBody>,
    options?: RpcOptions,
  ): Promise<R & Body>;
  /**
   * Sends an RPC, and calls the callback exactly once, with the reply's body or an
   * {@linkcode RpcError}. It needs no timer and no promise of its own. If the
   * transport delivers synchronously, the callback may run before this returns.
   *
   * @param dest The node or service to ask.
   * @param body The request. The node adds the `msg_id`.
   * @param callback Called with the outcome.
   * @param options Timeout, deadline and signal.
   * @returns The RPC's `msg_id`.
   * @throws {RpcError} Nothing was sent: no time is left (code 0), too many RPCs are pending (11), the receiver's name is longer than 255 characters (12), or the node is closed or the signal aborted (13).
   * @throws {RangeError} `timeoutMs` or `deadline` is out of range, or the message is nested deeper than {@linkcode MAX_DEPTH} or has more than {@linkcode MAX_PARTS}.
   * @throws {TypeError} `dest` or the body's `type` is invalid, or the body has an `in_reply_to`.
   * @throws {Error} The node has no transport, or has not been initialized.
   */
  rpc<R = Body>(
    dest: string,
    body: WithoutProtocol<Asked, SendBody>,
    callback: RpcCallback<R & Body>,
    options?: RpcOptions,
  ): number;
  /**
   * Sends an RPC of the node's protocol, and resolves with the reply's body.
   *
   * @param dest The node or service to ask.
   * @param body The request.
   * @param options Timeout, deadline and signal.
   */
  rpc<T extends RequestType<Asked>>(
    dest: string,
    body: RequestBody<Asked, T>,
    options?: RpcOptions,
  ): Promise<ReplyOf<Asked, T>>;
  /**
   * Sends an RPC of the node's protocol, and calls the callback exactly once.
   *
   * @param dest The node or service to ask.
   * @param body The request.
   * @param callback Called with the outcome.
   * @param options Timeout, deadline and signal.
   * @returns The RPC's `msg_id`.
   */
  rpc<T extends RequestType<Asked>>(
    dest: string,
    body: RequestBody<Asked, T>,
    callback: RpcCallback<ReplyOf<Asked, T>>,
    options?: RpcOptions,
  ): number;
  rpc(
    dest: string,
    body: SendBody,
    // deno-lint-ignore no-explicit-any -- the overloads have the types
    third: RpcOptions | RpcCallback<any> = {},
    options: RpcOptions = {},
    // deno-lint-ignore no-explicit-any -- as above
  ): any {
    if (typeof third === "function") {
      return this.#rpc(dest, body, options, third);
    }
    // An executor function would keep the body in memory until the RPC ends.
    const { promise, resolve, reject } = deferred<Body>();
    try {
      this.#rpc(
        dest,
        body,
        third,
        (error, reply) => error ? reject(own(error)) : resolve(reply!),
      );
    } catch (error) {
      reject(error);
    }
    return promise;
  }

  /**
   * Creates a client for one of Maelstrom's key-value stores.
   *
   * @param service The store. {@linkcode Kv} describes their consistency.
   * @typeParam V The type of the values.
   */
  kv<V = unknown>(service: KvService): Kv<V> {
    return new Kv<V>(this as AnyNode, service);
  }

  /**
   * Gets a timestamp from Maelstrom's service `lin-tso`: an integer greater than
   * all timestamps that any node received before this call.
   *
   * @param options Timeout, deadline and signal.
   */
  async tso(options?: RpcOptions): Promise<number> {
    const body = { type: "ts" };
    const { ts } = await (this as AnyNode)
      .rpc<{ ts: number }>("lin-tso", body, options);
    return ts;
  }

  /**
   * Calls a function at a fixed interval, from `init` until the node closes.
   * Errors it throws are logged.
   *
   * @param ms The interval in ms, from 1 to 24 days.
   * @param fn The function. If it is async, the next call does not wait for it.
   * @returns Stops the calls.
   * @throws {RangeError} `ms` is out of range.
   */
  every(ms: number, fn: () => unknown): () => void {
    return this.#timers.every(ms, fn);
  }

  /**
   * Calls a function once after a delay, unless the node closes before. Errors it
   * throws are logged.
   *
   * @param ms The delay in ms, from 0 to 24 days.
   * @param fn The function. It may be async.
   * @returns Cancels the call.
   * @throws {RangeError} `ms` is out of range.
   */
  after(ms: number, fn: () => unknown): () => void {
    return this.#timers.after(ms, fn);
  }

  /**
   * Resolves after a delay. Rejects with the signal's reason if the signal is
   * aborted, and with an {@linkcode RpcError} of code 13 if the node closes. The
   * latter needs no handler: see {@linkcode Node.unhandled}.
   *
   * @param ms The delay in ms, from 0 to 24 days.
   * @param options `signal` ends the wait early.
   * @throws {RangeError} `ms` is out of range.
   */
  sleep(
    ms: number,
    options: { signal?: AbortSignal | undefined } = {},
  ): Promise<void> {
    return this.#timers.sleep(
      ms,
      options.signal,
      (ms, fn) => this.after(ms, fn),
    );
  }

  /**
   * Handles one line of input. It never throws. An invalid message is logged and
   * counted, and its sender gets an error reply if possible.
   *
   * @param line One message as JSON. Empty lines are ignored.
   * @param readableAt The time at which the line became readable, in ms on the node's clock ({@linkcode Node.now}); by default now. The time limit for the reply starts then.
   */
  receive(line: string, readableAt?: number): void {
    if (line === "") return;
    let message;
    try {
      message = decode(line);
    } catch (error) {
      this.reject(line, error as InvalidMessageError, readableAt);
      return;
    }
    this.#received++;
    const { body } = message;
    if (body.in_reply_to !== undefined) {
      const outcome = this.#rpcs.settle(message);
      if (outcome !== "replied") {
        this.#log(
          "debug",
          `${outcome} reply to ${body.in_reply_to} from ${message.src}`,
        );
      }
    } else this.#handle(message, readableAt);
  }

  /**
   * Logs and counts input that is not a valid message. Its sender gets an error
   * reply if possible.
   *
   * @param line The input, or its start.
   * @param readableAt The time at which the line became readable: see {@linkcode Node.receive}.
   */
  reject(line: string, error: Error, readableAt?: number): void {
    this.#invalidLines++;
    const start = JSON.stringify(line.slice(0, 100));
    const hint = this.#transport?.hintFor?.(line, this.#nodeId, this.#nodeIds);
    this.#log(
      "warn",
      `invalid line: ${error.message}: ${start}${hint ? `; ${hint}` : ""}`,
    );
    if (error instanceof InvalidMessageError && error.replyTo) {
      const { src, dest, msgId } = error.replyTo;
      // The reply would have no sender.
      if (this.#nodeId === undefined && dest === "") return;
      this.#replier.refuse(
        { src, dest, type: "", msgId, readableAt },
        ErrorCode.malformedRequest,
        error.message,
      );
    }
  }

  /**
   * Logs and counts an unhandled promise rejection. `serve` calls this for those
   * of the process. Rejections caused by the node's closing are ignored.
   */
  unhandled(reason: unknown): void {
    if (isShutDown(reason)) return;
    this.#failed("a promise that nobody handles", reason);
  }

  /**
   * Closes the node: stops periodic and delayed work, rejects sleeps, cancels all
   * pending RPCs, and waits for running handlers. Further calls wait for the first
   * one. The RPCs are cancelled in slices of 2 ms.
   *
   * @param graceMs The longest wait for handlers, in ms from 0 to 24 days, or `Infinity`.
   * @throws {RangeError} `graceMs` is out of range. The node stays open.
   */
  async close(graceMs = 1000): Promise<void> {
    if (!isFrom(0, graceMs, MAX_DELAY_MS) && graceMs !== Infinity) {
      throw new RangeError(
        `'graceMs' must be from 0 to ${MAX_DELAY_MS} ms (24 days), or Infinity, got ${
          shown(graceMs)
        }`,
      );
    }
    if (this.#closing === undefined) {
      const { promise, resolve } = deferred<void>();
      this.#closing = promise; // before callbacks run, so that they can't send RPCs
      resolve(this.#close(graceMs));
    }
    await this.#closing;
  }

  async #close(graceMs: number): Promise<void> {
    this.#timers.stop();
    const grace = deferred<void>();
    const cancelTimer = graceMs === Infinity
      ? () => {}
      : this.#clock.setTimer(grace.resolve, Math.ceil(graceMs));
    await this.#rpcs.close();
    await Promise.race([Promise.all(this.#running), grace.promise]);
    cancelTimer();
    const count = this.#running.size;
    if (count > 0) {
      this.#log(
        "warn",
        `${count} handler${
          count === 1 ? " was" : "s were"
        } still running after ${graceMs} ms`,
      );
    }
  }

  /** Sends a message with the latest number. If that fails, the number becomes free again. */
  #transmit(
    src: string,
    dest: string,
    body: SendBody,
    number: number,
    expiresAt?: number,
  ): void {
    try {
      if (this.#transport === undefined) {
        throw new NotConnectedError("Cannot send as the node is not connected");
      }
      if (src === "") {
        throw new Error("Cannot send as the node has not been initialized");
      }
      const line = encode({ src, dest, body });
      const transport = this.#transport;
      if (expiresAt !== undefined && transport.sendReply !== undefined) {
        transport.sendReply(line, expiresAt);
      } else if (transport.sendTo !== undefined) {
        const { in_reply_to, msg_id }: Body = body;
        const isReply = in_reply_to !== undefined;
        transport.sendTo(line, dest, isReply ? undefined : msg_id);
      } else transport.send(line);
      this.#sent++;
    } catch (error) {
      if (this.#nextMsgId === number + 1) this.#nextMsgId = number;
      throw error;
    }
  }

  #rpc(
    dest: string,
    body: SendBody,
    options: RpcOptions,
    callback: RpcCallback,
  ): number {
    checkNoReply(body);
    warnOfWallClock(this, options.deadline);
    const msgId = this.#nextMsgId;
    this.#rpcs.start(msgId, dest, body, options, callback);
    return msgId;
  }

  #sendRpc(dest: string, body: SendBody): void {
    this.#sendsRpc = true;
    try {
      (this as AnyNode).send(dest, body);
    } finally {
      this.#sendsRpc = false;
    }
  }

  #reaped(report: ReapReport, onReap: (report: ReapReport) => void): void {
    const { count, oldestAgeMs, remaining } = report;
    this.#logFacts(
      { kind: "timeouts", count },
      "info",
      `reaped ${plural(count, "expired callback")}, the oldest ${
        Math.round(oldestAgeMs)
      } ms old; ${remaining} pending`,
    );
    this.#guard("onReap", () => onReap(report));
  }

  #handle(message: Message, readableAt = this.#clock.now()): void {
    const { type } = message.body;
    this.#replyLimits.heard(message.src, readableAt);
    if (type === "init") return this.#init(message, readableAt);
    if (this.#nodeId === undefined) {
      return this.#replier.refuse(
        originOf(message, readableAt),
        ErrorCode.temporarilyUnavailable,
        `${message.dest} has not been initialized yet`,
      );
    }
    const handler = this.#handlers.get(type);
    if (handler === undefined) {
      return this.#replier.refuse(
        originOf(message, readableAt),
        ErrorCode.notSupported,
        `message type ${show(type)} is not supported`,
      );
    }
    const { deadline_ms } = message.body;
    if (deadline_ms === undefined || deadline_ms === null) {
      return this.#run(message, readableAt, handler);
    }
    if (!(typeof deadline_ms === "number" && deadline_ms >= 0)) {
      return this.#replier.refuse(
        originOf(message, readableAt),
        ErrorCode.malformedRequest,
        "'deadline_ms' is not a number from 0",
      );
    }
    const deadline = this.#clock.now() + deadline_ms;
    this.#run(message, readableAt, handler, { deadline });
  }

  #run(
    request: Message,
    readableAt: number,
    handler: Handler,
    limits = NO_LIMITS,
  ): void {
    const origin = originOf(request, readableAt);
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
        this.#replyLimits.keep(request, readableAt);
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

  #init(message: Message, readableAt: number): void {
    const { body } = message;
    const problem = problemOfInit(body, this.#nodeId, this.#nodeIds);
    if (problem !== undefined) {
      return this.#replier.refuse(
        originOf(message, readableAt),
        ErrorCode.malformedRequest,
        `init: ${problem}`,
      );
    }
    if (this.#nodeId === undefined) {
      this.#nodeId = body["node_id"] as string;
      this.#nodeIds = Object.freeze([...body["node_ids"] as string[]]);
      this.#launch = launchOf(message, this.#nodeIds.length);
      this.#log("info", `initialized as ${this.#nodeId} of ${this.#nodeIds}`);
      this.#timers.start();
    }
    this.#run(
      message,
      readableAt,
      (request, limits) => this.#initialize(request, limits),
    );
  }

  /**
   * Runs the handler of `init` until it has succeeded once. Returns the body of
   * the reply. An `init` that arrives while it runs gets the same reply.
   */
  #initialize(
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
    const result = this.#handlers.get("init")?.(request, limits);
    if (!isThenable(result)) return confirm(result);
    return this.#initialized = Promise.resolve(result).then(confirm)
      .catch((error) => {
        this.#initialized = false;
        throw this.#replier.toRpcError("init", error); // counts it once for all waiting requests
      });
  }

  /** Calls a function; logs and counts errors that it throws. */
  #guard(what: string, fn: () => unknown): void {
    guard(fn, (error) => this.#failed(what, error));
  }

  #logFacts(
    facts: LogFacts,
    ...line: [level: LogLevel, text: string, place?: string]
  ): void {
    this.beforeLog(facts);
    this.#log(...line);
  }

  #failed(what: string, error: unknown, facts?: LogFacts): void {
    this.#failures++;

    this.#logFacts(
      facts ?? { kind: "failure" },
      "error",
      `${what} failed: ${describe(error)}`,
      ...errorLocation(error),
    );
    const stack = stackOf(error);
    if (stack) this.#log("debug", stack);
  }
}

/** Rejects an RPC with an `in_reply_to`: the receiver would take it for a reply. */
function checkNoReply({ in_reply_to }: SendBody): void {
  if (in_reply_to !== undefined && in_reply_to !== null) {
    throw new TypeError(
      `Cannot send an RPC with an 'in_reply_to', got ${
        show(in_reply_to)
      }: use send or reply to send a reply`,
    );
  }
}
