import { isSameList } from "../../util/is_same_list.ts";

/** The settings that all nodes of a cluster must share. */
export interface Settings {
  nodeIds: readonly string[];
  /** The name of one of Gyre's workloads; absent for other programs. */
  workload?: string | undefined;
}

/** A setting that differs. */
export interface Difference {
  setting: keyof Settings;
  /** A phrase to follow the other node's id, such as "runs kafka, not lin-kv". */
  text: string;
}

/** Compares another node's settings with these. Its `nodeIds` are empty if it runs an older Gyre. */
export function findDifference(
  own: Settings,
  { nodeIds, workload }: Settings,
): Difference | undefined {
  if (nodeIds.length > 0 && !isSameList(nodeIds, own.nodeIds)) {
    const text = `runs with the nodes ${nodeIds}, not ${own.nodeIds}`;
    return { setting: "nodeIds", text };
  }
  if (workload && own.workload && workload !== own.workload) {
    const text = `runs ${workload}, not ${own.workload}`;
    return { setting: "workload", text };
  }
  return undefined;
}
