/** The interface through which a simulated node reports its actions. */
import type { LogFacts } from "../../../core/node/log_facts.ts";
import type { NodeOptions, RpcOptions } from "../../../core/node/node.ts";
import type { Body, Message } from "../../../core/rpc/message.ts";
import type { RpcError } from "../../../util/errors.ts";

/** A request that a node has handled. */
export interface HandledRequest {
  /** The sender. */
  src: string;
  /** The request's type. */
  type: string;
  /** The request's `msg_id`. */
  msgId: number | undefined;
}

/**
 * A step in handling a request: the node called `node.reply`, or the handler
 * returned `undefined`.
 */
export type Handling = "replied" | "returned nothing";

/** A call of a handler, as an observer tracks it. */
export interface HandlerCall {
  /** Called with the handler's result, or with the value of its promise. */
  onValue(value: unknown): void;
  /** Whether the request expects a reply, and has none yet. */
  owesReply(): boolean;
}

/** Receives the further events of an RPC that is in its node's table. */
export interface RpcTracker {
  /** Called when the request has been sent. */
  onSent(): void;
  /** Called instead of both other methods if sending the request has failed. */
  onWithdrawn(): void;
  /** Called right before the RPC's callback runs, or its promise settles. */
  onEnd(error: RpcError | undefined, reply: Body | undefined): void;
}

/** Receives the events of a node's table of callbacks. */
export interface RpcObserver {
  /** Called when an RPC has entered the table, before its request is sent. */
  onRpcRegistered(id: number, dest: string, options: RpcOptions): RpcTracker;
  /** Called when an RPC has failed before it could enter the table. */
  onRpcRefused(error: unknown): void;
  /** Called before the node looks for the RPC that a reply belongs to. */
  onReply(reply: Message): void;
}

/** Receives the actions of a simulated node. */
export interface NodeObserver extends RpcObserver {
  /** The number of times that the node's process has started. */
  readonly incarnation: number;
  /** Structured data about the node's next log line. The node sets it. */
  logFacts: LogFacts | undefined;
  /**
   * Called when the node is created.
   *
   * @param options The node's options, which a subclass may have changed.
   * @param reportsReaps Whether they still have the simulator's `onReap`.
   */
  onStart(options: NodeOptions, reportsReaps: boolean): void;
  /**
   * Called before an RPC passes through a `send` method that the user has
   * overridden.
   */
  onSendThroughOverride(): void;
  /** Decides whether an injected fault makes the RPC callback that is due throw. */
  shouldCallbackThrow(): boolean;
  /**
   * Called when the node has queued microtasks that the simulation must wait
   * for.
   */
  continueTurn(): void;
  /**
   * Called when a handler, callback or timer has returned. If the result is a
   * promise, the simulation tracks it as unfinished work.
   *
   * @param describe Returns a name for the function, such as "the callback of
   *   an RPC to n1".
   * @param handler Given only if the function is a handler.
   */
  trackResult(
    result: unknown,
    describe: () => string,
    handler?: HandlerCall,
  ): void;
  /**
   * Called when the node replies to a request, or a handler returns nothing.
   * The simulation uses this to explain missing replies.
   */
  onRequestHandled(request: HandledRequest, handling: Handling): void;
  /** Called for each `node.every` and `node.after`. */
  onTimerAdded(kind: TimerKind): void;
  /**
   * Called once when an `every` or `after` timer is cancelled, or has fired for
   * the last time.
   */
  onTimerRemoved(kind: TimerKind): void;
  /**
   * Records that an `every` or `after` timer is due, and returns whether its
   * callback may run.
   */
  admitUserTimer(kind: TimerKind): boolean;
  /** Called when the node is closing. */
  onClose(): void;
}

/** Ignores a node whose process has restarted. Shared state may still make it act. */
export const DEAF_OBSERVER: NodeObserver = {
  incarnation: 0,
  logFacts: undefined,
  onStart() {},
  onSendThroughOverride() {},
  onRpcRegistered: () => ({ onSent() {}, onWithdrawn() {}, onEnd() {} }),
  onRpcRefused() {},
  onReply() {},
  shouldCallbackThrow: () => false,
  continueTurn() {},
  trackResult() {},
  onRequestHandled() {},
  onTimerAdded() {},
  onTimerRemoved() {},
  admitUserTimer: () => false,
  onClose() {},
};

/** The method of the node that has set a timer. */
export type TimerKind = "every" | "after";

/** Explains why a request has no reply although its handler has returned. */
export function explainMissingReply({ type }: HandledRequest): string {
  return `the handler of ${JSON.stringify(type)} returned nothing`;
}
