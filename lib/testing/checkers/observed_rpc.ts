/** An RPC of a simulated node, as the checks see it. */
import type { Body } from "../../core/rpc/message.ts";

/** The simulator's own record of an RPC, independent of the node's bookkeeping. */
export interface ObservedRpc {
  /** The request's `msg_id`. */
  id: number;
  /** The id of the node or service that the request was sent to. */
  dest: string;
  /**
   * The number of messages that the whole cluster had sent before the request. A
   * message with a lower sequence number can't be a genuine reply.
   */
  priorMessageCount: number;
  /** The time at which the request was sent, in ms on the node's clock. */
  registeredAt: number;
  /** The deadline, in ms on the node's clock. */
  deadline: number;
  /** The signal that cancels the RPC. */
  signal: AbortSignal | undefined;
  /** Whether the receiver may forward the request, so that any node may reply. */
  mayForward: boolean;
  /** The body of the reply, once it has arrived. */
  answer: Body | undefined;
  /** Whether the RPC's callback has been called. */
  isSettled: boolean;
}

/** Whether a reply from `src` may settle the RPC. */
export function mayAnswer(
  { dest, mayForward }: ObservedRpc,
  src: string,
): boolean {
  return mayForward || src === dest;
}
