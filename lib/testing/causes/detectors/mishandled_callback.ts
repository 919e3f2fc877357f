/** Finds the RPC whose callback a node has called wrongly, or has not removed completely. */
import { findRpc } from "../messages/find_rpc.ts";
import type { Subject } from "../messages/subject.ts";
import type { MishandledCallback } from "./cause.ts";

/** Returns the RPC that the problem names, and its first reply. */
export function findMishandledCallback(
  { problem, table }: Subject,
): MishandledCallback | undefined {
  const { kind, nodes: [node] = [], keys: [msgId] = [] } = problem;
  if (kind !== "mishandled-callback") return undefined;
  const rpc = findRpc(table, node, msgId);
  if (rpc === undefined) return undefined;
  const reply = table.firstReplyTo(rpc);
  return {
    kind,
    node: rpc.src,
    atMs: rpc.sentMs,
    messages: reply ? [rpc, reply] : [rpc],
  };
}
