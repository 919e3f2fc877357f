/** Finds an RPC whose callback a node of the callback exercise has kept. */
import type { Subject } from "../messages/subject.ts";
import type { KeptCallback } from "./cause.ts";

export function keptCallback(
  { problem: { kind, keys = [] }, operations, table }: Subject,
): KeptCallback | undefined {
  if (kind !== "kept-callback") return undefined;
  const { node, invokedAt } = operations[0]!;
  const rpc = table.internal.find((one) =>
    one.src === node && one.body.msg_id === keys.at(-1)
  );
  if (rpc === undefined) return undefined;
  const reply = table.at(rpc.reply);
  return {
    kind,
    node,
    atMs: rpc.sentMs,
    messages: reply && reply.sentMs < invokedAt ? [rpc, reply] : [rpc],
    operations,
    ageMs: invokedAt - rpc.sentMs,
    isCertain: keys.length === 1,
  };
}
