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
  /**
   * The number of lines that have arrived, and that the node has yet to
   * receive.
   */
  readonly unreadLineCount: number;
  /** Whether {@linkcode ProcessIo.step} has anything to do. */
  readonly canStep: boolean;
  /**
   * Whether the process has input ready to handle, or is under backpressure.
   */
  readonly hasBacklog: boolean;
  /**
   * Whether the process has stopped reading because too much output is
   * unwritten.
   */
  readonly hasBackpressure: boolean;
  /** Whether the process has read a line that the node has yet to receive. */
  readonly hasLineForNode: boolean;
  /** Whether some output is unwritten. */
  readonly isWriting: boolean;
  /** Whether the node is deferring RPC timeouts until it has caught up. */
  readonly isExpiryDeferred: boolean;
  /**
   * Whether the node is catching up on pipes, where it takes time even to
   * confirm that stdin is empty. Always `false` without pipes.
   */
  readonly isCatchingUp: boolean;
  /** Whether the reply to an RPC has arrived but is unread. */
  hasUnreadReply(rpc: ObservedRpc): boolean;
  /**
   * Starts a turn of the process, and does one piece of work in it, such as
   * reading a line.
   */
  step(node: AnyNode): void;
}
