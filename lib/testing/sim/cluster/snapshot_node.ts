/** Copies the state of a simulated node into plain data. */
import type { AnyNode } from "../../../core/node/node.ts";
import { requireSync } from "../../../util/require_sync.ts";
import type { NodeSnapshot } from "./node_snapshot.ts";
import { nextReapAtMs } from "./observed_node.ts";

/** The fields of a snapshot that only a running node has. */
type NodeFields = Pick<
  NodeSnapshot,
  "stats" | "reapsAtMs" | "shown" | "shownError"
>;

/**
 * Returns a node's counters, the time of its next check for expired RPCs, and
 * the user's data.
 *
 * @param node The node; `undefined` while its process is down.
 * @param getUserData Returns the user's data. If it throws, or the data can't be
 *   cloned, the error is stored in `shownError`.
 */
export function snapshotNode(
  node: AnyNode | undefined,
  getUserData: (() => unknown) | undefined,
): NodeFields {
  if (node === undefined) return {};
  const fields: NodeFields = { stats: node.stats() };
  const reapsAtMs = nextReapAtMs(node);
  if (reapsAtMs !== Infinity) fields.reapsAtMs = reapsAtMs;
  try {
    if (getUserData !== undefined) {
      fields.shown = structuredClone(requireSync(getUserData(), "show"));
    }
  } catch (error) {
    fields.shownError = String(error);
  }
  return fields;
}
