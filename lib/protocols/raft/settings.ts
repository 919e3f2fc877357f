import { isSameList } from "../../util/is_same_list.ts";

/** The settings that all nodes of a cluster must share. */
export interface Settings {
  nodeIds: readonly string[];
  /** The name of one of Gyre's workloads; absent for other programs. */
  workload?: string | undefined;
}

/** A setting on which two nodes disagree. */
export interface Difference {
  setting: keyof Settings;
  /** A phrase to follow the other node's id, such as "runs kafka, not lin-kv". */
  text: string;
}

/**
 * Returns the first setting in which a peer differs from this node. The workload
 * counts only if both know theirs.
 */
export function findDifference(
  own: Settings,
  { nodeIds, workload }: Settings,
): Difference | undefined {
  if (!isSameList(nodeIds, own.nodeIds)) {
    const text = `runs with the nodes ${nodeIds}, not ${own.nodeIds}`;
    return { setting: "nodeIds", text };
  }
  if (workload && own.workload && workload !== own.workload) {
    const text = `runs ${workload}, not ${own.workload}`;
    return { setting: "workload", text };
  }
  return undefined;
}
