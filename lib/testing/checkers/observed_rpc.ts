/** An RPC of a simulated node, as the checks see it. */
import type { Body } from "../../core/rpc/message.ts";

/** An RPC as seen from outside. */
export interface ObservedRpc {
  /** Its `msg_id`. */
  id: number;
  /** The receiver. */
  dest: string;
  /**
   * The number of messages that the whole cluster had sent before it. None of
   * those can be its reply.
   */
  messagesBefore: number;
  /** The time at which it was sent, in ms on the node's clock. */
  registeredAt: number;
  /** The deadline, in ms on the node's clock. */
  deadline: number;
  /** The signal that cancels it. */
  signal: AbortSignal | undefined;
  /** Whether the receiver may forward it, so that the reply can come from any node. */
  mayForward: boolean;
  /** The body of the reply, once it has arrived. */
  answer: Body | undefined;
  /** Whether its callback was called. */
  done: boolean;
}

/** Whether a node may answer an RPC. */
export function mayAnswer(
  { dest, mayForward }: ObservedRpc,
  src: string,
): boolean {
  return mayForward || src === dest;
}
