/** The interface between a simulated process and its input and output. */
import type { AnyNode } from "../../../core/node/node.ts";
import type { ObservedRpc } from "../../checkers/observed_rpc.ts";

/**
 * The input and output of a simulated process: whole lines, or bytes on pipes.
 *
 * Before RPCs time out, a node "catches up": it reads all waiting input, which
 * may hold their replies.
 */
export interface ProcessIo {
  /** The number of lines that have arrived, and that the node has yet to receive. */
  readonly unreadLines: number;
  /** Whether {@linkcode ProcessIo.step} has anything to do. */
  readonly canStep: boolean;
  /** Whether the process is behind with its input. */
  readonly hasBacklog: boolean;
  /** Whether the process has stopped reading because too much output is unwritten. */
  readonly hasBackpressure: boolean;
  /** Whether the process has read a line that the node has yet to receive. */
  readonly hasLineForNode: boolean;
  /** Whether some output is unwritten. */
  readonly isWriting: boolean;
  /** Whether expired RPCs are waiting for the node to catch up. */
  readonly isReapWaiting: boolean;
  /** Whether the node is catching up on pipes, where even finding no input takes time. */
  readonly isCatchingUp: boolean;
  /** Whether the reply to an RPC has arrived but is unread. */
  hasUnreadReply(rpc: ObservedRpc): boolean;
  /** Starts a turn of the process, and does one piece of work in it, such as reading a line. */
  step(node: AnyNode): void;
}
