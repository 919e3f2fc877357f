/** The interface through which a simulated node reports its actions. */
import type { LogFacts } from "../../../core/node/log_facts.ts";
import type { RpcOptions } from "../../../core/node/node.ts";
import type { Body } from "../../../core/rpc/message.ts";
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

/** The way in which the sender of an RPC gets the result. */
export type RpcStyle = "callback" | "promise";

/**
 * Receives the result of an RPC. Returns `true` if the RPC's callback must
 * throw, as an injected fault.
 */
export type RpcEndListener = (
  error: RpcError | undefined,
  reply: Body | undefined,
) => boolean;

/** Receives the actions of a simulated node. */
export interface NodeObserver {
  /** The number of times that the node's process has started. */
  readonly incarnation: number;
  /** Structured data about the node's next log line. The node sets it. */
  logFacts: LogFacts | undefined;
  /**
   * Called before an RPC passes through a `send` method that the user has
   * overridden.
   */
  onSendThroughOverride(): void;
  /**
   * Called when the node has sent an RPC. Returns the listener that the node
   * must call when the RPC ends.
   */
  onRpcSent(
    msgId: number,
    dest: string,
    options: RpcOptions,
    style: RpcStyle,
  ): RpcEndListener;
  /** Called when sending an RPC with a callback has thrown. */
  onRpcRefused(error: unknown): void;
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

/** The method of the node that has set a timer. */
export type TimerKind = "every" | "after";

/** Explains why a request has no reply although its handler has returned. */
export function explainMissingReply({ type }: HandledRequest): string {
  return `the handler of ${JSON.stringify(type)} returned nothing`;
}
