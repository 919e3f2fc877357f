/**
 * Finds the RPC behind a leaked callback. In the callbacks workload, clients
 * ask a node how many callbacks it holds, and a checker notices if that count
 * includes RPCs that were answered or have timed out.
 */
import { findRpc } from "../messages/find_rpc.ts";
import type { Subject } from "../messages/subject.ts";
import type { KeptCallback } from "./cause.ts";

/**
 * Returns the evidence for a leaked callback. If the checker suspects several
 * RPCs, reports the last of them and sets `isCertain` to false.
 */
export function findKeptCallback(
  { problem, operations, table }: Subject,
): KeptCallback | undefined {
  const { kind, keys: suspectedIds = [] } = problem;
  const [countQuery] = operations;
  if (kind !== "kept-callback" || countQuery === undefined) return undefined;
  const rpc = findRpc(table, countQuery.node, suspectedIds.at(-1));
  if (rpc === undefined) return undefined;

  const reply = table.firstReplyTo(rpc);
  const wasAnswered = reply !== undefined &&
    reply.sentMs < countQuery.invokedAt;
  return {
    kind,
    node: countQuery.node,
    atMs: rpc.sentMs,
    messages: wasAnswered ? [rpc, reply] : [rpc],
    operations,
    ms: countQuery.invokedAt - rpc.sentMs,
    isCertain: suspectedIds.length === 1,
  };
}
