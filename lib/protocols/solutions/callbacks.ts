/**
 * An example node that lets clients trigger RPCs and inspect the number of pending
 * callbacks.
 */
import { ErrorCode, RpcError } from "../../util/errors.ts";
import { isObject } from "../../util/is_object.ts";
import { show } from "../../core/rpc/message.ts";
import type { AnyNode, SendBody } from "../../core/node/node.ts";

/**
 * Registers these handlers:
 * - `echo` replies with the field `echo`.
 * - `pending_count` replies with the number of pending callbacks.
 * - `send_fire_forget` sends `payload` to the node `target` as an RPC, and replies
 *   at once with the number of pending callbacks, including the new one.
 * - `stats` replies with the node's statistics.
 */
export function callbacks(node: AnyNode): void {
  callbacksWith(node, (dest, body) => node.rpc(dest, body, ignoreResult));
}

/** Registers the same handlers, with a function that sends the RPCs. */
export function callbacksWith(
  node: AnyNode,
  fire: (dest: string, body: SendBody) => void,
): void {
  node.on("echo", ({ body: { echo } }) => ({ echo }));
  node.on("pending_count", () => ({ count: node.pendingCount }));
  node.on("send_fire_forget", ({ body: { target, payload } }) => {
    if (typeof target !== "string" || target === "") {
      throw malformedRequestError(
        `'target' must be a node id, got ${show(target)}`,
      );
    }
    assertValidPayload(payload);
    fire(target, payload);
    return { pending: node.pendingCount };
  });
  node.on("stats", () => node.stats());
}

function ignoreResult(): void {}

function assertValidPayload(payload: unknown): asserts payload is SendBody {
  if (!isObject(payload)) {
    throw malformedRequestError(
      `'payload' must be an object, got ${show(payload)}`,
    );
  }
  const { type, in_reply_to } = payload;
  if (typeof type !== "string") {
    throw malformedRequestError(
      `'payload.type' must be a string, got ${show(type)}`,
    );
  }
  if (in_reply_to !== undefined && in_reply_to !== null) {
    throw malformedRequestError(
      "'payload' must be a request, but has 'in_reply_to'",
    );
  }
}

function malformedRequestError(text: string): RpcError {
  return new RpcError(
    ErrorCode.malformedRequest,
    `send_fire_forget: ${text}`,
  );
}
