/** A node that reports its actions to an observer. */
import { ErrorCode, RpcError } from "../../../util/errors.ts";
import type { Body, Message } from "../../../core/rpc/message.ts";
import type {
  AnyNode,
  Handler,
  HandlerOptions,
  HandlerResult,
  Node,
  NodeOptions,
  ReplyBody,
  RpcOptions,
  SendBody,
} from "../../../core/node/node.ts";
import { overridesSend } from "../../../core/node/node.ts";
import { FORMS } from "../../../core/node/call_forms.ts";
import { isRightRpc, repairRpc } from "../../../core/node/rpc_forms.ts";
import { latestRpcIdOf } from "../../../core/node/hooks.ts";
import type { RpcCallback } from "../../../core/rpc/pending_rpcs.ts";
import type { LogFacts } from "../../../core/node/log_facts.ts";
import type { BodyIds } from "../../../core/node/protocol.ts";
import { watching } from "../../../util/abort_listeners.ts";
import { applyMiddleware } from "./middleware.ts";

/** Is notified of the actions of an observed node. */
export interface NodeObserver {
  /** The number of times that the node's process has started. */
  readonly incarnation: number;
  /** The facts of the node's next log line. The node sets them. */
  logFacts: LogFacts | undefined;
  /** Called before an RPC passes through the program's own `send`. */
  sendsThroughOverride(): void;
  /**
   * Called when the node has sent an RPC.
   *
   * @param id Its `msg_id`.
   * @param mayThrow Whether its callback may throw because of a fault.
   * @returns A function to call with the RPC's result. It returns whether the callback must throw.
   */
  registered(
    id: number,
    dest: string,
    options: RpcOptions,
    mayThrow: boolean,
  ): (error: RpcError | undefined, reply: Body | undefined) => boolean;
  /** Called when sending an RPC has failed. */
  refused(error: unknown): void;
  /** Called when the node continues asynchronously. */
  goesOn(): void;
  /**
   * Called when a function of the node has returned. A promise must settle
   * before the simulation ends.
   *
   * @param result The returned value.
   * @param what Describes the function.
   * @param settled Called with the value, once it is available.
   */
  returned(
    result: unknown,
    what: () => string,
    settled?: (value: unknown) => void,
  ): void;
  /**
   * Called when a handler has returned nothing, or the node has replied by other means.
   *
   * @param replies Whether the node has replied.
   */
  handled(request: HandledRequest, replies: boolean): void;
  /**
   * Called when the node starts or stops periodic work.
   *
   * @param change 1 or -1.
   */
  periodic(change: number): void;
  /**
   * Called when the node schedules delayed work, and when that ends.
   *
   * @param change 1 or -1.
   */
  delayed(change: number): void;
  /** Called when delayed work is due. Returns whether it runs. */
  elapses(): boolean;
  /** Called when periodic work is due. Returns whether it runs. */
  ticks(): boolean;
  /** Called when the node is closing. */
  closing(): void;
}

/** A request that a node has handled. */
export interface HandledRequest {
  /** The sender. */
  src: string;
  /** The request's type. */
  type: string;
  /** The request's `msg_id`. */
  msgId: number | undefined;
}

/** Explains why a request has no reply although its handler has returned. */
export function silenceOf({ type }: HandledRequest): string {
  return `the handler of ${JSON.stringify(type)} returned nothing`;
}

const nextReap: unique symbol = Symbol("nextReap");

/** Returns the time at which an observed node next looks for expired RPCs. */
export function reapsAt(node: AnyNode): { reapsAtMs?: number } {
  const at = (node as unknown as { [nextReap]: number })[nextReap];
  return at === Infinity ? {} : { reapsAtMs: at };
}

/** Thrown by callbacks because of the fault "throw". */
class PlannedError extends Error {
  override name = "PlannedError";
}

/**
 * Creates a subclass whose nodes report their actions to an observer. Its methods
 * check the form of a call themselves, because they pass on other arguments.
 *
 * @param Base The class of the nodes to observe.
 */
export function observed(
  Base: typeof Node,
): new (options: NodeOptions, observer: NodeObserver) => Node {
  return class ObservedNode extends Base {
    readonly #observer: NodeObserver;
    /** Whether a callback has just thrown because of a fault. */
    #hasThrown = false;

    constructor(options: NodeOptions, observer: NodeObserver) {
      super(options);
      this.#observer = observer;
    }

    /** In Maelstrom, the `msg_id` of `init` shows this. With wipes, `init` says it, and is wrong. */
    override get isRestarted(): boolean {
      if (this.startsIndependently) return super.isRestarted;
      return this.#observer.incarnation > 1;
    }

    override on<B = Body>(
      type: string,
      handler: Handler<B>,
      options?: HandlerOptions,
    ): void {
      FORMS.on.check(arguments, this);
      const handle = applyMiddleware(this, type, handler);
      super.on<B>(type, (request: Message<B & Body>, limits) => {
        const asked = handled(request); // before the handler may change it
        const result = handle(request, limits);
        this.#observer.returned(
          result,
          () =>
            `the handler of ${
              JSON.stringify(type)
            } for message ${asked.msgId} of ${asked.src}`,
          (value) => {
            if (value === undefined) this.#observer.handled(asked, false);
          },
        );
        return result as HandlerResult;
      }, options);
    }

    override reply(
      request: Message<{ type: string } & BodyIds>,
      body: ReplyBody,
    ): void {
      FORMS.reply.check(arguments, this);
      super.reply(request, body);
      this.#observer.handled(handled(request), true);
    }

    override every(ms: number, fn: () => unknown): () => void {
      FORMS.every.check(arguments, this);
      const stop = super.every(ms, () => {
        if (!this.#observer.ticks()) return;
        const result = fn();
        this.#observer.returned(
          result,
          () => `the function of node.every(${ms}, …)`,
        );
        return result;
      });
      this.#observer.periodic(1);
      let stopped = false;
      return () => {
        stop();
        if (!stopped) this.#observer.periodic(-1);
        stopped = true;
      };
    }

    override after(ms: number, fn: () => unknown): () => void {
      FORMS.after.check(arguments, this);
      const cancel = super.after(ms, () => {
        end();
        if (!this.#observer.elapses()) return;
        const result = fn();
        this.#observer.returned(
          result,
          () => `the function of node.after(${ms}, …)`,
        );
        return result;
      });
      this.#observer.delayed(1);
      let ended = false;
      const end = () => {
        if (!ended) this.#observer.delayed(-1);
        ended = true;
      };
      return () => {
        cancel();
        end();
      };
    }

    get [nextReap](): number {
      return this.nextReapAt;
    }

    protected override beforeLog(facts: LogFacts): void {
      this.#observer.logFacts = this.#hasThrown
        ? { kind: "planned-failure" }
        : facts;
      this.#hasThrown = false;
    }

    override close(...args: Parameters<Node["close"]>): Promise<void> {
      this.#observer.closing();
      this.#observer.goesOn();
      return super.close(...args);
    }

    /** The network corrupts a line by its bytes, so another order would change the runs of seeds and links that users have kept. */
    protected override get ordersReplies(): boolean {
      return false;
    }

    override rpc<R = Body>(
      dest: string,
      body: SendBody,
      options?: RpcOptions,
    ): Promise<R & Body>;
    override rpc<R = Body>(
      dest: string,
      body: SendBody,
      callback: RpcCallback<R & Body>,
      options?: RpcOptions,
    ): number;
    override rpc<R = Body>(
      dest: string,
      body: SendBody,
      third?: RpcOptions | RpcCallback<R & Body>,
      fourth?: RpcOptions,
    ): Promise<R & Body> | number {
      if (!isRightRpc(arguments.length, dest, body, third, fourth)) {
        const { rpc } = ObservedNode.prototype;
        return repairRpc(this, rpc, arguments) as Promise<R & Body> | number;
      }
      if (overridesSend(this)) this.#observer.sendsThroughOverride();
      return typeof third === "function"
        ? this.#calledBack(dest, body, third as RpcCallback, fourth ?? {})
        : this.#promised<R>(dest, body, third ?? {});
    }

    #promised<R>(
      dest: string,
      body: SendBody,
      options: RpcOptions,
    ): Promise<R & Body> {
      const observer = this.#observer;
      const before = latestRpcIdOf(this);
      const promise = watching(
        options.signal,
        () => super.rpc<R>(dest, body, options),
      );
      observer.goesOn();
      const id = latestRpcIdOf(this);
      const wasRefused = id === undefined || id === before;
      if (wasRefused) return promise;
      const ended = observer.registered(id, dest, options, false);
      return promise.then((reply) => {
        observer.goesOn();
        ended(undefined, reply);
        return reply;
      }, (error) => {
        observer.goesOn();
        ended(error, undefined);
        throw error;
      });
    }

    #calledBack(
      dest: string,
      body: SendBody,
      callback: RpcCallback,
      options: RpcOptions,
    ): number {
      const observer = this.#observer;
      // Registered below: no callback is invoked before `rpc` has returned.
      let ended = (_?: RpcError, __?: Body): boolean => false;
      let id;
      try {
        const told: RpcCallback = (error, reply) => {
          const throws = ended(error, reply);
          const result = callback(error, reply);
          observer.returned(result, () => `the callback of an RPC to ${dest}`);
          this.#hasThrown = throws;
          if (throws) throw new PlannedError("a callback throws, as planned");
          return result;
        };
        id = watching(
          options.signal,
          () => super.rpc(dest, body, told, options),
        );
      } catch (error) {
        observer.refused(error);
        throw error;
      }
      ended = observer.registered(id, dest, options, true);
      return id;
    }
  };
}

function handled(
  { src, body: { type, msg_id } }: Message<{ type: string } & BodyIds>,
): HandledRequest {
  return { src, type, msgId: msg_id ?? undefined };
}

/** Whether an error means that too many RPCs are pending. */
export function saysFull(error: unknown): boolean {
  return error instanceof RpcError &&
    error.code === ErrorCode.temporarilyUnavailable;
}
