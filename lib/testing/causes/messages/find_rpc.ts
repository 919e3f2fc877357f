/** Looks up an RPC by the id that its sender gave it. */
import type { TracedMessage } from "./message.ts";
import type { MessageTable } from "./table.ts";

/** Returns a node's first message to a peer or a service that has this `msg_id`. */
export function findRpc(
  table: MessageTable,
  node: string | undefined,
  msgId: unknown,
): TracedMessage | undefined {
  return table.internal.find(({ src, body }) =>
    src === node && body.msg_id === msgId
  );
}
