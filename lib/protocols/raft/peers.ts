/** Helpers for sending messages to peers, and for checking their senders. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import type { AnyNode, SendBody } from "../../core/node/node.ts";

/**
 * Sends a message on a best-effort basis, ignoring errors. Callers retransmit.
 *
 * @param node The sender.
 * @param dest The receiver's node id.
 * @param body The message's body.
 */
export function sendToPeer(
  node: AnyNode,
  dest: string,
  body: SendBody,
): void {
  try {
    node.send(dest, body);
  } catch {
    // Treat a failed send as a lost message.
  }
}

/**
 * Refuses messages from outside the cluster.
 *
 * @param node The receiver.
 * @param src The sender's id.
 * @throws {RpcError} The sender is not a node of the cluster.
 */
export function checkPeer(node: AnyNode, src: string): void {
  if (node.nodeIds.includes(src)) return;
  throw new RpcError(
    ErrorCode.malformedRequest,
    `${src} is not a node of this cluster`,
  );
}
