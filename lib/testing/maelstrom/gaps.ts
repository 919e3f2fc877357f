/**
 * Finds gaps in the evidence of a test that has passed. For example, a set can't
 * lose an element if no addition succeeded. Maelstrom passes such a test silently.
 */
import { isNonEmpty } from "../../util/non_empty.ts";
import { isServed } from "../checkers/final_errors.ts";
import { type HistoryEntry, requestTypeOf } from "../checkers/history.ts";
import type { MissingEvidence } from "./built_in.ts";
import type { Workload } from "./workload.ts";

/**
 * A gap in which some nodes had no successful final request, which checks a node's
 * state at the end of a test. The field names are part of Gyre's JSON output.
 */
export interface FinalGap {
  kind: "no-final-read";
  /** The type of the final requests. */
  type: string;
  /** The ids of the nodes without a successful final request. */
  nodes: readonly string[];
  /** The size of the cluster, as in "2 of 5 nodes". */
  of: number;
  /** Whether each node in `nodes` was sent final requests and all of them timed out. */
  isSilent: boolean;
}

/** The reason why a valid history proves less than it should. */
export type Gap = FinalGap | { kind: MissingEvidence | "no-request" };

/**
 * Returns the most serious gap of a valid history, if it has one. In order:
 *
 * 1. There were no requests.
 * 2. Final requests were sent, but succeeded on no node.
 * 3. The workload lacks evidence of its own.
 * 4. Final requests succeeded on only some nodes.
 */
export function findGap(
  workload: Workload,
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): Gap | undefined {
  if (history.length === 0) return { kind: "no-request" };
  const finalGap = findFinalGap(history, nodeIds);
  const affectsAllNodes = finalGap?.nodes.length === nodeIds.length;
  if (affectsAllNodes) return finalGap;
  const kind = workload.missingEvidence?.(history);
  return kind ? { kind } : finalGap;
}

/**
 * Returns a gap if all final reads of an election run have failed. They go only to
 * leaders, and a key is rightly missing if its write got no reply.
 */
export function findElectionGap(
  finalReads: readonly HistoryEntry[],
  nodes: readonly string[],
): FinalGap | undefined {
  if (!isNonEmpty(finalReads) || finalReads.some(isServed)) return undefined;
  const kind = "no-final-read";
  const type = requestTypeOf(finalReads[0]);
  return { kind, type, nodes, of: nodes.length, isSilent: false };
}

function findFinalGap(
  history: readonly HistoryEntry[],
  nodeIds: readonly string[],
): FinalGap | undefined {
  // Follow-up requests, such as the commit after a poll, don't read a node's state.
  const finalRequests = history.filter(({ final, follows }) =>
    final && follows === undefined
  );
  if (!isNonEmpty(finalRequests)) return undefined;
  const requestsTo = (nodeId: string) =>
    finalRequests.filter(({ node }) => node === nodeId);
  const hasNoSuccess = (nodeId: string) =>
    requestsTo(nodeId).every(({ status }) => status !== "ok");
  const nodes = nodeIds.filter(hasNoSuccess);
  if (nodes.length === 0) return undefined;
  const isSilent = nodes.map(requestsTo).every(haveAllTimedOut);
  const type = requestTypeOf(finalRequests[0]);
  return { kind: "no-final-read", type, nodes, of: nodeIds.length, isSilent };
}

/** Whether there is at least one request, and every request timed out. */
function haveAllTimedOut(requests: readonly HistoryEntry[]): boolean {
  return requests.length > 0 &&
    requests.every(({ unanswered }) => unanswered !== undefined);
}
