/** A node that reports its actions to an observer. */
import type { Body, Message } from "../../../core/rpc/message.ts";
import type {
  AnyNode,
  Handler,
  HandlerOptions,
  Node,
  NodeOptions,
  ReplyBody,
} from "../../../core/node/node.ts";
import { overridesSend } from "../../../core/node/node.ts";
import { FORMS } from "../../../core/node/call_forms.ts";
import { rpcPartsOf } from "../../../core/node/hooks.ts";
import type { RpcCallback } from "../../../core/rpc/pending_rpcs.ts";
import type { LogFacts } from "../../../core/node/log_facts.ts";
import type { BodyIds } from "../../../core/node/protocol.ts";
import { applyMiddleware } from "./middleware.ts";
import {
  DEAF_OBSERVER,
  type HandledRequest,
  type NodeObserver,
} from "./node_observer.ts";
import { observeRpcs } from "./observe_rpcs.ts";

/** A request of any type, with the fields that a reply depends on. */
type AnyRequest = Message<{ type: string } & BodyIds>;

/**
 * The key of a getter that exposes the protected `Node.nextReapAt`. A symbol
 * can't clash with the members of a user's subclass.
 */
const nextReapKey: unique symbol = Symbol("nextReap");

/**
 * Returns the time at which an observed node next looks for expired RPCs, in
 * ms on its clock; `Infinity` if no check is scheduled.
 */
export function nextReapAtMs(observedNode: AnyNode): number {
  return Reflect.get(observedNode, nextReapKey);
}

/** The error that the "throw" fault injects into RPC callbacks. */
class PlannedError extends Error {
  override name = "PlannedError";
}

/**
 * Creates a subclass whose nodes report their actions to an observer.
 *
 * Most overrides validate their own arguments with `FORMS`. The base class can't
 * do that, because it receives wrappers instead of the user's functions.
 *
 * @param Base The class of the nodes to observe.
 */
export function createObservedClass(
  Base: typeof Node,
): new (options: NodeOptions, observer: NodeObserver) => Node {
  return class ObservedNode extends Base {
    readonly #processObserver: NodeObserver;
    readonly #incarnation: number;
    /**
     * Set when a callback throws an injected error, so that the resulting log
     * line is not blamed on the user's code.
     */
    #hasThrownInjectedError = false;
    /** The requests that were passed to `reply`. */
    readonly #answered: WeakSet<object> = new WeakSet();
    /** Whether the latest call of `rpc` had a callback, or else returns a promise. */
    #hasRpcCallback = false;

    constructor(options: NodeOptions, observer: NodeObserver) {
      super(options);
      this.#processObserver = observer;
      this.#incarnation = observer.incarnation;
      const parts = rpcPartsOf(this);
      observer.onStart(parts.options, parts.options.onReap === options.onReap);
      observeRpcs(parts, () => this.#observer, (dest, callback) => {
        if (overridesSend(this)) this.#observer.onSendThroughOverride();
        return this.#hasRpcCallback
          ? this.#observeCallback(dest, callback)
          : this.#observePromise(callback);
      });
    }

    get #observer(): NodeObserver {
      const isCurrent = this.#processObserver.incarnation === this.#incarnation;
      return isCurrent ? this.#processObserver : DEAF_OBSERVER;
    }

    /**
     * A real node infers a restart from Maelstrom's message numbers, which a
     * simulation lacks, so this counts the process's starts instead. The
     * exception is a run that wipes disks, where nodes start independently: a
     * node must then trust its `init` message, even if that declares it new.
     */
    override get isRestarted(): boolean {
      if (this.startsIndependently) return super.isRestarted;
      return this.#incarnation > 1;
    }

    override get isToldOfRestarts(): boolean {
      return !this.startsIndependently;
    }

    override on<B = Body>(
      type: string,
      handler: Handler<B>,
      options?: HandlerOptions,
    ): void {
      FORMS.on.check(arguments, this);
      const handle = applyMiddleware(this, type, handler);
      super.on<B>(type, (request: Message<B & Body>, limits) => {
        // Summarize first, because the handler may change the request.
        const summary = summarizeRequest(request);
        const result = handle(request, limits);
        this.#observer.trackResult(
          result,
          () => describeHandler(type, summary),
          {
            onValue: (value) => {
              if (value !== undefined) return;
              this.#observer.onRequestHandled(summary, "returned nothing");
            },
            owesReply: () =>
              summary.msgId !== undefined && !this.#answered.has(request),
          },
        );
        return result;
      }, options);
    }

    override reply(
      request: AnyRequest,
      body: ReplyBody,
    ): void {
      FORMS.reply.check(arguments, this);
      super.reply(request, body);
      this.#answered.add(request);
      this.#observer.onRequestHandled(summarizeRequest(request), "replied");
    }

    override every(ms: number, fn: () => unknown): () => void {
      FORMS.every.check(arguments, this);
      const stop = super.every(ms, () => {
        if (!this.#observer.admitUserTimer("every")) return;
        const result = fn();
        this.#observer.trackResult(
          result,
          () => `the function of node.every(${ms}, …)`,
        );
        return result;
      });
      this.#observer.onTimerAdded("every");
      let isActive = true;
      return () => {
        stop();
        if (isActive) this.#observer.onTimerRemoved("every");
        isActive = false;
      };
    }

    override after(ms: number, fn: () => unknown): () => void {
      FORMS.after.check(arguments, this);
      let isActive = true;
      const reportRemoval = () => {
        if (isActive) this.#observer.onTimerRemoved("after");
        isActive = false;
      };
      const cancel = super.after(ms, () => {
        reportRemoval();
        if (!this.#observer.admitUserTimer("after")) return;
        const result = fn();
        this.#observer.trackResult(
          result,
          () => `the function of node.after(${ms}, …)`,
        );
        return result;
      });
      this.#observer.onTimerAdded("after");
      return () => {
        cancel();
        reportRemoval();
      };
    }

    get [nextReapKey](): number {
      return this.nextReapAt;
    }

    protected override beforeLog(facts: LogFacts): void {
      this.#observer.logFacts = this.#hasThrownInjectedError
        ? { kind: "planned-failure" }
        : facts;
      this.#hasThrownInjectedError = false;
    }

    override close(...args: Parameters<Node["close"]>): Promise<void> {
      this.#observer.onClose();
      this.#observer.continueTurn();
      return super.close(...args);
    }

    /**
     * Leaves the fields of a reply in the handler's order. The network corrupts
     * the text of a line, so reordering the fields would change the runs of
     * known seeds.
     */
    protected override get ordersReplies(): boolean {
      return false;
    }

    // deno-lint-ignore no-explicit-any -- the base class has the overloads
    override rpc(...args: any[]): any {
      this.#hasRpcCallback = typeof args[2] === "function";
      return Reflect.apply(super.rpc, this, args);
    }

    /** Makes the turns last until the reactions to an RPC's promise have run. */
    #observePromise(settle: RpcCallback): RpcCallback {
      this.#observer.continueTurn();
      return (error, reply) => {
        this.#observer.continueTurn();
        return settle(error, reply);
      };
    }

    #observeCallback(dest: string, callback: RpcCallback): RpcCallback {
      return (error, reply) => {
        const observer = this.#observer;
        const mustThrow = observer.shouldCallbackThrow();
        const result = callback(error, reply);
        observer.trackResult(result, () => `the callback of an RPC to ${dest}`);
        // Throw only now, so that the fault doesn't skip the user's callback.
        this.#hasThrownInjectedError = mustThrow;
        if (mustThrow) throw new PlannedError("a callback throws, as planned");
        return result;
      };
    }
  };
}

function summarizeRequest(
  { src, body: { type, msg_id } }: AnyRequest,
): HandledRequest {
  return { src, type, msgId: msg_id ?? undefined };
}

function describeHandler(type: string, { msgId, src }: HandledRequest): string {
  const name = JSON.stringify(type);
  return `the handler of ${name} for message ${msgId} of ${src}`;
}
