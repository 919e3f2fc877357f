/** Copies the state of a simulated node into plain data. */
import type { AnyNode } from "../../../core/node/node.ts";
import type { NodeSnapshot } from "./node_snapshot.ts";
import { nextReapTime } from "./observed_node.ts";

/** The fields of a snapshot that only a running node has. */
type NodeFields = Pick<
  NodeSnapshot,
  "stats" | "reapsAtMs" | "shown" | "shownError"
>;

/**
 * Returns a node's counters, its next check for expired RPCs, and the user's data.
 *
 * @param node The node; `undefined` while its process is down.
 * @param show The user's function, if any. Its error becomes part of the snapshot.
 */
export function snapshotNode(
  node: AnyNode | undefined,
  show: (() => unknown) | undefined,
): NodeFields {
  if (node === undefined) return {};
  const fields: NodeFields = { stats: node.stats() };
  const reapsAtMs = nextReapTime(node);
  if (reapsAtMs !== Infinity) fields.reapsAtMs = reapsAtMs;
  try {
    if (show !== undefined) fields.shown = structuredClone(show());
  } catch (error) {
    fields.shownError = String(error);
  }
  return fields;
}
