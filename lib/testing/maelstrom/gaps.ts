/** Finds the part of its claim that a valid history doesn't show. Maelstrom passes such a history, too. */
import type { HistoryEntry } from "../checkers/history.ts";
import type { MissingEvidence, TestWorkload } from "./test_workload.ts";

/** Some nodes have no successful final request. */
export interface FinalGap {
  kind: "no-final-read";
  /** The type of the final requests. */
  type: string;
  /** The nodes without one. */
  nodes: readonly string[];
  /** The number of all nodes. */
  of: number;
  /** Whether those nodes were all asked, and sent no reply at all. */
  isSilent: boolean;
}

/** The reason why a valid history proves less than it should. */
export type Gap = FinalGap | { kind: MissingEvidence | "no-request" };

/** Returns the largest gap of a valid history, if it has one. */
export function gapOf(
  workload: TestWorkload,
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): Gap | undefined {
  if (history.length === 0) return { kind: "no-request" };
  const final = finalGap(history, nodeIds);
  if (final?.nodes.length === nodeIds.length) return final;
  const kind = workload.missingEvidence?.(history);
  return kind ? { kind } : final;
}

function finalGap(
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): FinalGap | undefined {
  const finals = history.filter(({ final, follows }) =>
    final && follows === undefined
  );
  const finalsOf = (id: string) => finals.filter(({ node }) => node === id);
  const nodes = nodeIds.filter((id) =>
    finalsOf(id).every(({ status }) => status !== "ok")
  );
  if (finals.length === 0 || nodes.length === 0) return undefined;
  const isSilent = nodes.map(finalsOf).every((own) =>
    own.length > 0 && own.every(({ unanswered }) => unanswered)
  );
  const { type } = finals[0]!.request!;
  return { kind: "no-final-read", type, nodes, of: nodeIds.length, isSilent };
}
