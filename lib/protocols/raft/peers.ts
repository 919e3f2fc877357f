/** Messages between the servers of a cluster. */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import type { AnyNode, SendBody } from "../../core/node/node.ts";

/**
 * Sends a message that may get lost: its sender repeats it.
 *
 * @param node The sender.
 * @param server The receiver's node id.
 * @param body The message's body.
 */
export function sendToPeer(
  node: AnyNode,
  server: string,
  body: SendBody,
): void {
  try {
    node.send(server, body);
  } catch {
    // The same as a lost message.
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
