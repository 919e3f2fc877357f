/**
 * Tells the operator why a node doesn't start, refuses clients or stops, and
 * what to do.
 */
import { joinWithAnd } from "../../util/join_with_and.ts";
import type { NonEmpty } from "../../util/non_empty.ts";
import { findDifference, type Settings } from "../raft/settings.ts";
import { collides, isRecoveredFrom } from "./conflicts.ts";
import { clusterOf, recoverySourceOf } from "./election.ts";
import type { Presence, Standoff } from "./presence.ts";
import { suggestRecoverValue } from "./recover_value.ts";

/**
 * Names the process that the operator must end to stop a node. This is the
 * launcher if known, because the launcher would restart a killed node.
 */
export function describeProcess({ ownerPid, host }: Presence): string {
  return `process ${ownerPid} on ${host}`;
}

/**
 * Describes how another node's settings differ and how to fix that; `undefined` if
 * they match.
 */
export function describeMismatch(
  own: Settings,
  other: Presence,
): string | undefined {
  const difference = findDifference(own, other);
  if (difference === undefined) return undefined;
  const fix = difference.setting === "workload"
    ? "the same workload"
    : `--nodes ${other.nodeIds} and choose nodes with --only`;
  return `${other.id} ${difference.text}: use ${fix}, or another name with --cluster`;
}

/** Says why a node refuses clients, and what to do. */
export function describeStandoff({ rival, isReplaced }: Standoff): string {
  const rivalCluster = isReplaced
    ? "a cluster that --recover has made from this one, without its later writes"
    : "another cluster of the same name";
  return `refuses clients during a conflict: ${rival} is in ${rivalCluster}. Stop all nodes of the cluster that you give up, then start the missing ones with new directories`;
}

/** Explains why a node stops after losing a conflict with `rivals`, and what to do. */
export function describeStop(
  own: Presence,
  rivals: NonEmpty<Presence>,
): string {
  const { id } = own;
  // Prefer a rival with the same id or other settings: its message is more specific.
  const rival = rivals.find((other) => collides(own, other)) ?? rivals[0];
  const source = recoverySourceOf(rival);
  if (source && isRecoveredFrom(rival, own)) {
    // To join, the node only needs a `--recover` value that its own records don't
    // list as spent.
    const value = suggestRecoverValue(source, [own]);
    return `the cluster has continued from the journal of ${source.id}, without that of ${id}. The journal of ${id} may hold acknowledged writes that the cluster lacks. If you can do without them: add --recover ${value}, which sets it aside and joins`;
  }
  if (collides(own, rival)) {
    const rivalProcess = describeProcess(rival);
    return describeMismatch(own, rival) ??
      `${id} has been started again as ${rivalProcess}: this one stops`;
  }
  const others = joinWithAnd(rivals.map((other) => other.id).sort());
  const problem = `${id} has the data of another cluster than ${others}`;
  const cluster = clusterOf(own);
  // `--recover` needs a cluster and a journal to continue from.
  if (cluster === undefined || !own.replica?.raft?.hasJournal) {
    return `${problem}: to join them, start it again`;
  }
  const value = suggestRecoverValue({ id, cluster }, [own, ...rivals]);
  return `${problem}: to join them, start it with another directory. To continue from its data instead of theirs, stop all nodes, give the others new directories, and start all with --recover ${value}`;
}
