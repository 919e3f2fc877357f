/**
 * Observes RPCs where they enter and leave a node's table of callbacks. Promises,
 * fan-outs, retries and a user's overrides are all built on top of that table. So
 * the observer sees the true order and time of events, however a node waits.
 */
import type { RpcParts } from "../../../core/node/hooks.ts";
import type { RpcOptions } from "../../../core/node/node.ts";
import type { RpcCallback } from "../../../core/rpc/pending_rpcs.ts";
import type { RpcObserver, RpcTracker } from "./node_observer.ts";

/** A call of `Rpcs.start`. */
interface Call {
  readonly options: RpcOptions;
  /** Set once the RPC is in the table. */
  tracker?: RpcTracker;
}

/**
 * Makes a node's parts report to an observer.
 *
 * @param observer Returns the observer, which may change.
 * @param wrap Wraps each callback. The RPC's end is reported before that runs.
 */
export function observeRpcs(
  { rpcs, rpcSender }: RpcParts,
  observer: () => RpcObserver,
  wrap: (dest: string, callback: RpcCallback) => RpcCallback,
): void {
  const start = rpcs.start.bind(rpcs);
  const send = rpcSender.send.bind(rpcSender);
  const settle = rpcs.settle.bind(rpcs);
  let latestCall: Call = { options: {} };

  rpcs.start = (dest, body, options, callback) => {
    const call: Call = latestCall = { options };
    const wrapped = wrap(dest, callback);
    try {
      const id = start(dest, body, options, (error, reply) => {
        call.tracker?.onEnd(error, reply);
        return wrapped(error, reply);
      });
      call.tracker?.onSent();
      return id;
    } catch (error) {
      if (call.tracker) call.tracker.onWithdrawn();
      else observer().onRpcRefused(error);
      throw error;
    }
  };
  // An override of `Node.send` may answer or cancel the RPC before `start` returns.
  rpcSender.send = (id, dest, body, mayForward) => {
    latestCall.tracker = observer().onRpcRegistered(
      id,
      dest,
      latestCall.options,
    );
    send(id, dest, body, mayForward);
  };
  rpcs.settle = (reply) => {
    observer().onReply(reply);
    return settle(reply);
  };
}
