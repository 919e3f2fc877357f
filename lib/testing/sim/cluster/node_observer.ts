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

/** A node has either called `node.reply` for a request, or its handler has returned `undefined`. */
export type Handling = "replied" | "returned nothing";

/** The way in which the sender of an RPC gets the result. */
export type RpcStyle = "callback" | "promise";

/** Receives the result of an RPC. Returns whether a fault makes the RPC's callback throw. */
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
  /** Called before an RPC passes through a `send` method that the user has overridden. */
  sendsThroughOverride(): void;
  /** Called when the node has sent an RPC whose `msg_id` is `id`. */
  rpcSent(
    id: number,
    dest: string,
    options: RpcOptions,
    style: RpcStyle,
  ): RpcEndListener;
  /** Called when sending an RPC has failed. */
  rpcRefused(error: unknown): void;
  /** Called when the node has queued microtasks that the simulation must wait for. */
  continueTurn(): void;
  /**
   * Called when a handler, callback or timer has returned. If the result is a
   * promise, it must settle before the simulation ends.
   *
   * @param describe Returns a name for the function, such as "the callback of an RPC to n1".
   * @param onValue Called with the result, or with the value of the promise.
   */
  returned(
    result: unknown,
    describe: () => string,
    onValue?: (value: unknown) => void,
  ): void;
  /** Called with facts that can explain why a request got no reply. */
  handled(request: HandledRequest, handling: Handling): void;
  /** Called for each `node.every` and `node.after`. */
  timerAdded(kind: TimerKind): void;
  /** Called once when such a timer is cancelled, or has fired for the last time. */
  timerRemoved(kind: TimerKind): void;
  /** Called when such a timer is due. Returns whether its function may run. */
  timerDue(kind: TimerKind): boolean;
  /** Called when the node is closing. */
  closing(): void;
}

/** The method of the node that has set a timer. */
export type TimerKind = "every" | "after";

/** Explains why a request has no reply although its handler has returned. */
export function explainSilence({ type }: HandledRequest): string {
  return `the handler of ${JSON.stringify(type)} returned nothing`;
}
